/** An operator's work on real chains, judged by their commits and by the Cosmos SDK's slashing and evidence modules. */
package io.raftkms.chaos.year;
