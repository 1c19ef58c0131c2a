/**
 * How commands read a chain through RPC: its height, whether it is halted, and signatures of a key before the key is
 * enrolled.
 */
package io.raftkms.signer.cli.rpc;
