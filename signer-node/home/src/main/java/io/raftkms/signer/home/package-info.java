/** What members and commands both need to know about the running program, its service and its keys. */
package io.raftkms.signer.home;
