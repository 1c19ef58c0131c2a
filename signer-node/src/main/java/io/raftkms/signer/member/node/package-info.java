/**
 * The process of one member. {@link io.raftkms.signer.member.node.SignerNode} makes its parts, starts them in order and
 * closes them in reverse order; the other classes are what it makes here:
 *
 * <ul>
 *   <li>{@code MemberKeys} and {@code LinkPlan} come from the configuration, and {@code NodeReload} replaces them.
 *   <li>{@code Candidacy} weighs what speaks against this member as leader. It hears that from {@code KeyWatch}, {@code
 *       DiskWatch} and {@code PeerPortWatch}. {@code LeaderPlacement} reports where the validator nodes are. {@code
 *       LeadershipPolicy} decides from these facts whether leadership moves, and {@code LeadershipLoop} does it. {@code
 *       NearestMember} moves links.
 *   <li>{@code Membership}, {@code ClockWatch}, {@code CertificateWatch}, {@code SignedHeightsFile} and {@code
 *       SuspectRequests} notice what operators must know.
 * </ul>
 */
package io.raftkms.signer.member.node;
