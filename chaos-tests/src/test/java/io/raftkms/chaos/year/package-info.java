/** An operator's work on Cosmos SDK chains, judged by their commits and their own slashing and evidence modules. */
package io.raftkms.chaos.year;
