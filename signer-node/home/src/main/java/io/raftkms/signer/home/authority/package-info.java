/** The file of trusted CAs, and who is ready for a new CA. Nothing here adds a CA on the word of another host. */
package io.raftkms.signer.home.authority;
