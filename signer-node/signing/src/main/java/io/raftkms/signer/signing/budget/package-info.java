/** The two kinds of limit that keep one chain from using up what the others need: a part of a capacity, and a rate. */
package io.raftkms.signer.signing.budget;
