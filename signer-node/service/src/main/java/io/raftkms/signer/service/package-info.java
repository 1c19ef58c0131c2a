/**
 * What a running member or relay consists of, around the core. It knows no command. This package only has what all of
 * its packages may use: periodic checks, and facts about the running program.
 */
package io.raftkms.signer.service;
