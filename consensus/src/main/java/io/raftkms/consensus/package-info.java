/**
 * The replicated ledger of high-water marks. This package holds the types that its subpackages share: members and their
 * settings, leadership, and faults. Of its subpackages, it uses only the ledger and the message codes.
 */
package io.raftkms.consensus;
