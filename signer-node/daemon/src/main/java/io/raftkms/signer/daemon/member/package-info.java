/**
 * The process of one member. {@code RunningMember} starts its parts in named steps and closes them in reverse order.
 * The other classes are those steps, the reload, and watches of the member itself. Only {@code program} uses this package.
 */
package io.raftkms.signer.daemon.member;
