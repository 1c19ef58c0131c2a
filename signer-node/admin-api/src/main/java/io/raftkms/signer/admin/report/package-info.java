/**
 * What the cluster says about itself, as values: the facts of each member and relay, the report made of them, and the
 * judgement of each chain. Nothing here calls another member.
 */
package io.raftkms.signer.admin.report;
