package io.raftkms.signer.daemon.member;

/** The parts that do a member's work. Status and commands report on all of them. */
record MemberParts(
        MemberKeys keys,
        ClusterParts cluster,
        HealthParts health,
        SigningParts signing,
        LinkParts links,
        PlacementParts placement,
        ChainParts chains) {}
