package io.raftkms.signer.admin.api;

/**
 * What is left of a rename.
 *
 * @param present the definition of the new id; null if there is none
 * @param reservation holds the new id while the old key is sealed; null once it is defined
 * @param wanted the definition that the new id ends with
 * @param mark of the key under the new id; null if it has none
 * @param mayEnrol whether the key is enrolled if the operator states that the chain is new
 * @param raises whether the mark must follow a corrected initial height
 */
public record RenameReport(
        ChainDefinition old,
        ChainDefinition present,
        ChainDefinition reservation,
        ChainDefinition wanted,
        LedgerReport.Mark mark,
        boolean mayEnrol,
        boolean raises) {}
