package io.raftkms.signer.daemon.member;

import io.raftkms.signer.daemon.notify.Notifier;

/** The parts that do a member's work. Status and commands report on all of them. */
record MemberParts(
        MemberKeys keys,
        ClusterParts cluster,
        HealthParts health,
        SigningParts signing,
        LinkParts links,
        PlacementParts placement,
        ChainParts chains,
        Notifier notifier) {}
