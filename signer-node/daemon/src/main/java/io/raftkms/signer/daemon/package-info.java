/**
 * What a running member or relay consists of, around the core. It knows no command. This package only has what all of
 * its packages may use.
 */
package io.raftkms.signer.daemon;
