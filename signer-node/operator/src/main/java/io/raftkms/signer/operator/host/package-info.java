/** What a procedure uses of the host on which it runs: its environment, its terminal and child processes. */
package io.raftkms.signer.operator.host;
