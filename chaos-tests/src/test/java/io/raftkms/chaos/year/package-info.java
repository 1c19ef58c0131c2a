/** A validator's year on a Cosmos SDK chain, judged by the chain's own slashing and evidence modules. */
package io.raftkms.chaos.year;
