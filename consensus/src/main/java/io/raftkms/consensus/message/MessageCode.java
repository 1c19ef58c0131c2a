package io.raftkms.consensus.message;

import java.util.Locale;

/**
 * Every message with which raftkms exits or refuses something. A code never changes its meaning, and a retired code is
 * not used again. docs/messages.md is generated from here. RK-1nnn: fix the configuration or the environment. RK-2nnn:
 * refused for safety. RK-3nnn: fail-stop, or not now.
 */
public enum MessageCode {
    // General
    UNEXPECTED(
            1,
            ExitCode.UNEXPECTED,
            "Unexpected error",
            "raftkms has no specific message for this error. It did not cause anything to be signed.",
            "Run the command again with -v for the stack trace and report it."),
    USAGE(
            2,
            ExitCode.USAGE,
            "Wrong options or arguments",
            "The command does not accept these options or arguments.",
            "Run the command with --help."),
    // Configuration file
    CONFIGURATION_MISSING(
            1001,
            ExitCode.FILE,
            "Configuration file missing",
            "No configuration file was found.",
            "Name it with -c FILE. `raftkms init HOME` creates a new home, `raftkms cluster init` the homes of a new cluster."),
    CONFIGURATION_UNREADABLE(
            1002,
            ExitCode.FILE,
            "Configuration file unreadable",
            "The file exists but cannot be read as text.",
            "Check the path, and the file's owner, mode and contents."),
    CONFIGURATION_SYNTAX(
            1003,
            ExitCode.CONFIGURATION,
            "Invalid TOML",
            "The file is not valid TOML at the line and column shown.",
            "Fix the line; strings need quotes, tables need brackets."),
    CONFIGURATION_UNKNOWN_KEY(
            1004,
            ExitCode.CONFIGURATION,
            "Unknown configuration key",
            "The table has no such key. raftkms does not ignore unknown keys, because they may be typos.",
            "Correct or remove it; docs/configuration.md lists all keys."),
    CONFIGURATION_MISSING_KEY(
            1005, ExitCode.CONFIGURATION, "Configuration key missing", "The table lacks a required key.", "Add it."),
    CONFIGURATION_WRONG_TYPE(
            1006,
            ExitCode.CONFIGURATION,
            "Value of the wrong type",
            "The value has the wrong type, such as text instead of a number.",
            "Write the value as the message shows."),
    CONFIGURATION_OUT_OF_RANGE(
            1007,
            ExitCode.CONFIGURATION,
            "Number out of range",
            "The number is outside the allowed range.",
            "Choose a value within the range shown."),
    CONFIGURATION_BAD_VALUE(
            1008,
            ExitCode.CONFIGURATION,
            "Value not acceptable",
            "The value has the right type but the wrong format.",
            "Use the format shown."),
    CONFIGURATION_CONFLICT(
            1009,
            ExitCode.CONFIGURATION,
            "Conflicting settings",
            "Two entries that must differ are the same, or two settings contradict each other.",
            "Remove or change one of them."),
    CONFIGURATION_UNKNOWN_CHAIN(
            1010,
            ExitCode.CONFIGURATION,
            "Chain id not configured",
            "A setting names a chain id that has no [[chain]] table.",
            "Correct the id, or add a [[chain]] table for it."),
    CONFIGURATION_NO_KEY(
            1011,
            ExitCode.CONFIGURATION,
            "No key for the chain",
            "A validator node is configured on a chain that has no signing key.",
            "Add the chain id to chain_ids of the key's table under [providers]."),
    CONFIGURATION_AMBIGUOUS_KEY(
            1012,
            ExitCode.CONFIGURATION,
            "Several keys, none chosen",
            "The chain has several keys; raftkms does not guess which one the validator node uses.",
            "Set key = \"NAME\" in the [[validator]] table; the name of a key file is its path."),
    CONFIGURATION_KEY_NOT_SHARED(
            1013,
            ExitCode.CONFIGURATION,
            "Several validator nodes share one key",
            "Two validator nodes would request signatures by the same key. That is safe here, but often a mistake.",
            "If it is intended, set shared_key = true in the [[chain]] table; otherwise remove one [[validator]]."),
    CONFIGURATION_UNKNOWN_MEMBER(
            1014,
            ExitCode.CONFIGURATION,
            "This member is not in the member list",
            "self in [cluster] is not the name of any [[cluster.member]].",
            "Correct self, or copy the [[cluster.member]] tables from another member."),
    EVEN_CLUSTER(
            1015,
            ExitCode.CONFIGURATION,
            "Even number of members",
            "An even number of members tolerates no more failures than one member fewer, and loses its majority more"
                    + " easily. Two members tolerate none, like one.",
            "Use an odd number. To use an even number anyway: --allow-even for `cluster init`, allow_even = true in [cluster]."),
    SOCKET_PATH_TOO_LONG(
            1016,
            ExitCode.CONFIGURATION,
            "Path too long for a unix socket",
            "The operating system limits the path of a unix socket to about 100 bytes.",
            "Choose a shorter path, such as [admin] socket = \"/run/raftkms/admin.sock\"."),
    UNSUPPORTED_PROVIDER(
            1017,
            ExitCode.CONFIGURATION,
            "Key provider not supported",
            "raftkms does not support the tmkms provider fortanixdsm, or this program was built without the cloud module.",
            "For fortanixdsm, use the device's PKCS#11 module under [[providers.pkcs11]], or keep that key in tmkms. For a cloud KMS, use a released program."),
    STATE_HOOK_UNSUPPORTED(
            1018,
            ExitCode.CONFIGURATION,
            "state_hook not supported",
            "tmkms runs this command to get the height to start at. raftkms relies only on its replicated ledger.",
            "Remove the key; to set a minimum height, run `raftkms state init --height` once."),
    GROUP_INVALID(
            1019,
            ExitCode.CONFIGURATION,
            "Invalid member list",
            "The configured members do not include this member exactly once, or contradict each other.",
            "Copy the [[cluster.member]] tables from another member."),
    CHAIN_NOT_CONFIGURED(
            1020,
            ExitCode.CONFIGURATION,
            "Chain id not in the configuration",
            "The command names a chain that is not in the configuration file.",
            "Correct --chain-id, or add a [[chain]] table."),
    // Files and directories
    FILE_EXISTS(
            1101,
            ExitCode.FILE,
            "File already exists",
            "raftkms never overwrites a file that it did not write in the same run.",
            "Choose another path, or move the old file away."),
    FILE_MISSING(
            1102, ExitCode.FILE, "File missing", "A file that the command needs does not exist.", "Check the path."),
    FILE_UNREADABLE(
            1103,
            ExitCode.FILE,
            "File unreadable",
            "A file exists but cannot be read.",
            "Check the owner and mode of the file and of the directories above it."),
    FILE_NOT_WRITTEN(
            1104,
            ExitCode.FILE,
            "File cannot be written",
            "A file or directory could not be written.",
            "Check that the directory exists, belongs to you and has free space."),
    OUTPUT_NOT_WRITTEN(
            1105,
            ExitCode.FILE,
            "Output not written",
            "The command succeeded, but could not write its result to standard output.",
            "Check where the output goes; the disk may be full. To get a report again, repeat the command."),
    // Keys
    KEY_MISSING(
            1201,
            ExitCode.KEY,
            "Key file missing",
            "A key file named in the configuration does not exist.",
            "For a consensus key, run `raftkms softsign import`. For the connection identity (secret_key), run"
                    + " `raftkms softsign keygen`. Or correct the path."),
    KEY_PERMISSIONS(
            1202,
            ExitCode.KEY,
            "Key file open to others",
            "Other users of this machine can read the key.",
            "Run chmod 600 on the file and chmod 700 on its directory; consider who may have read the key."),
    KEY_DAMAGED(
            1203,
            ExitCode.KEY,
            "Key file damaged",
            "The file does not contain a key in the configured format.",
            "Import the key again, or correct key_format."),
    KEY_TYPE_UNSUPPORTED(
            1204,
            ExitCode.KEY,
            "Key type not supported",
            "raftkms does not sign with keys of this type, or not from this form of file.",
            "Use a key of a type that docs/keys.md lists."),
    KEY_NOT_ENROLLED(
            1205,
            ExitCode.KEY,
            "Not the enrolled key",
            "The key in the file is not the one that the cluster has enrolled for the chain. The member keeps running,"
                    + " but does not stand for election while another member can sign with more keys.",
            "Replace the file with the enrolled key and run `raftkms reload`. To compare public keys, use `raftkms"
                    + " softsign show` and `raftkms state show`."),
    KEY_UNUSABLE(
            1206,
            ExitCode.KEY,
            "Key cannot sign",
            "The key failed its self-test, or one of its signatures did not verify.",
            "Do what the message says. If it does not help, import the key again on this member, and run `raftkms reload`."),
    KEY_REUSED(
            1207,
            ExitCode.KEY,
            "Consensus key used as connection identity",
            "secret_key identifies this member to a validator node. It must not be a consensus key, which signs only"
                    + " votes and proposals. `start` only warns about this.",
            "Create a separate identity with `raftkms softsign keygen`, and set it as secret_key in [[validator]]."),
    KEY_PASSPHRASE_MISSING(
            1208,
            ExitCode.KEY,
            "No passphrase for the key",
            "The key file is encrypted, and its passphrase was not found or not typed.",
            "Set passphrase_file in the key's table under [providers], or pass a systemd credential; docs/keys.md says how."),
    KEY_PASSPHRASE_WRONG(
            1209,
            ExitCode.KEY,
            "Wrong passphrase",
            "The passphrase does not open the key file.",
            "Correct the passphrase. If it is right, the file is damaged: copy it again from another member."),
    KEY_DEVICE_FAILED(
            1210,
            ExitCode.KEY,
            "Key in a device not usable",
            "The device or service that has the key does not answer or refuses, or it has another key than configured.",
            "Do what the message says; docs/keys.md has a section for each device. With public_key in the key's table,"
                    + " even the first start works while the device is unreachable."),
    KEYS_APART(
            1211,
            ExitCode.KEY,
            "Chain not signed: its key is not on the leader",
            "The leader signs, and no member has the keys of all chains. So the votes of one chain get no signature.",
            "Put the keys of all chains on every member, then run `raftkms reload` there."),
    KEY_OTHER_KIND(
            1212,
            ExitCode.KEY,
            "Another kind of key file",
            "The file has a share where a whole key is needed, a whole key or a shard of Horcrux where a share is needed, or"
                    + " only the identity of a connection.",
            "A whole key belongs under [[providers.softsign]], and a share under [[providers.threshold]]. `raftkms softsign"
                    + " split`, `import` and `combine` make one from the other: docs/threshold.md."),
    SHARES_NOT_COMBINED(
            1213,
            ExitCode.KEY,
            "Shares do not give the key",
            "The shares are too few, or of different keys, splits or refreshes, or cannot give the form that was asked for."
                    + " Nothing was written.",
            "Copy the present share files of as many members as the threshold."),
    // Shares in a running cluster
    KEY_NOT_STORED(
            1230,
            ExitCode.KEY,
            "Key not stored on every member",
            "A member that should get a key or a share is unreachable, or refuses it. The other members keep what they have stored.",
            "Fix what the message names, and repeat the command."),
    KEY_PUSH_NOT_CONFIRMED(
            1231,
            ExitCode.KEY,
            "Receivers of a key not confirmed",
            "A key is sent only to members that the operator has confirmed. Nothing was sent.",
            "Compare the fingerprints with those that `raftkms cluster cert show` prints on each member, and confirm them. In a script, give --yes."),
    SHARES_MIXED(
            1221,
            ExitCode.KEY,
            "Whole key beside shares",
            "One member has the whole key, and others have shares of it. The whole key is refused as soon as the shares"
                    + " can sign without it.",
            "Give that member a share, and delete its key file: docs/threshold.md."),
    SHARE_UNFIT(
            1222,
            ExitCode.KEY,
            "Share does not fit",
            "A member's share is from before a refresh, from another split, or a copy of another member's. It is not used.",
            "Run `raftkms cluster shares repair NAME` on as many other members as the threshold."),
    SHARES_NOT_RENEWED(
            1223,
            ExitCode.KEY,
            "Resharing not finished",
            "A refresh, repair or resharing did not begin, or did not finish. The shares from before still sign.",
            "Fix what the message names, and repeat the command."),
    SHARE_OF_REMOVED_MEMBER(
            1227,
            ExitCode.KEY,
            "Share of a removed member still fits",
            "A member was removed, and the others have not refreshed their shares since. They do that by themselves if all of them run, can write their share files, and are more than the threshold.",
            "Follow the advice in `raftkms cluster status`. Until the warning is gone, protect the removed member's disk."),
    SHARE_UNSAVED(
            1228,
            ExitCode.KEY,
            "Share is only in memory",
            "A share file was deleted or replaced while the member ran. The member writes a deleted file back, but never overwrites another file.",
            "Do not restart the member while the status shows this warning. Make the directory writable, or move the other file away. If you replaced the file on purpose, run `raftkms reload`."),
    SHARES_TOO_FEW(
            1224,
            ExitCode.KEY,
            "Too few shares would be left",
            "Without this member, fewer members would have a share than a signature needs, or exactly as many, so that"
                    + " no member could fail.",
            "First give another member a share: `raftkms cluster shares repair NAME`. To go on without a spare share,"
                    + " add `--allow-no-spare`."),
    SHARE_LOWERING(
            1225,
            ExitCode.KEY,
            "Lowered mark not accepted",
            "A member with a share does not sign twice at one position, even if the leader has lowered the mark.",
            "Only if you lowered it yourself, run `raftkms cluster shares accept-lowering` on every member. Otherwise stop"
                    + " all members: somebody controls the leader."),
    THRESHOLD_WRONG(
            1226,
            ExitCode.KEY,
            "Wrong threshold",
            "A shard of Horcrux does not contain its threshold. The given number contradicts Horcrux' config.yaml, or"
                    + " the members' public shares do not confirm it.",
            "Keep Horcrux running, and correct the threshold: docs/horcrux.md."),
    SECOND_SHARE_FILE(
            1229,
            ExitCode.KEY,
            "Two share files of one key",
            "A member signs with one share of a key on all chains, and refreshes only that share. A second file would"
                    + " keep an old share. The member still starts, with the first file.",
            "Name all chains of the key in one `[[providers.threshold]]`, move the other file away, and reload. Shred"
                    + " that file when the status shows that the shares fit."),
    // TLS between members
    TLS_MISSING(
            1301,
            ExitCode.TLS,
            "TLS file missing",
            "A file of [tls] does not exist or cannot be read.",
            "Copy tls/ from the home that `cluster init` created for this member."),
    TLS_INVALID(
            1302,
            ExitCode.TLS,
            "TLS file unusable",
            "A file of [tls] is not valid PEM, was not issued by the cluster's CA, or the key does not match the certificate.",
            "Copy all three files again from the home that `cluster init` created for this member."),
    TLS_EXPIRED(
            1303,
            ExitCode.TLS,
            "Certificate expired",
            "The certificate has expired.",
            "Check this host's clock first. If it is correct, issue a new certificate from the directory with the CA key."),
    TLS_NOT_YET_VALID(
            1304,
            ExitCode.TLS,
            "Certificate not valid yet",
            "The certificate's validity period has not started.",
            "Check this host's clock (NTP); a start waits until it is right."),
    TLS_MISMATCH(
            1305,
            ExitCode.TLS,
            "Certificate does not fit this member",
            "The certificate is valid, but names another member, cluster or host.",
            "Copy the tls/ directory that was created for this member, unless the message says what else to do."),
    RELAY_NOT_ADMITTED(
            1650,
            ExitCode.TLS,
            "Relay not admitted",
            "The relay has made its own key, and the members have not admitted that key under the relay's name.",
            "If the relay is yours, run `raftkms config check` with its relay.toml on its host. Run the command that it prints on a member."),
    RELAY_CA_NOT_FOUND(
            1651,
            ExitCode.TLS,
            "Cluster's CA not found",
            "No member that was named has shown a CA certificate with this fingerprint. Nothing was written.",
            "Open the members' peer ports to this host. Use the command that `raftkms cluster relay invite` prints on a member."),
    TLS_REVOKED(
            1701,
            ExitCode.TLS,
            "Certificate revoked",
            "The certificate's serial number is listed in tls/revoked.txt.",
            "Renew the certificate, starting with `raftkms cluster cert request` on the member. Remove the line only if it was added by mistake."),
    CERTIFICATE_REQUEST_UNUSABLE(
            1702,
            ExitCode.TLS,
            "Certificate request refused",
            "The request is damaged, names another member or cluster than expected, or was not signed with its own key.",
            "Create it again on the member with `raftkms cluster cert request`, and name that member."),
    CA_UNUSABLE(
            1703,
            ExitCode.TLS,
            "CA directory unusable",
            "ca.pem or ca.key is missing, unreadable or outside its validity period, or the two do not match.",
            "Name the directory ca/ that `raftkms cluster init` wrote, or the newer one of `raftkms cluster cert new-ca`."),
    CERTIFICATE_ENDS_SOON(
            1704,
            ExitCode.TLS,
            "Certificate expires soon",
            "This member's certificate or the cluster's CA certificate expires within 30, 7 or 1 days, or has expired."
                    + " A warning: existing connections continue, but new ones fail after expiry.",
            "Renew the certificate, starting with `raftkms cluster cert request` on the member. For the CA: `raftkms cluster cert new-ca`."),
    NEEDS_RESTART(
            1711,
            ExitCode.CONFIGURATION,
            "Change needs a restart",
            "The reload applied every other change. This setting changes only at a restart; until then the old value is in effect.",
            "Restart this member. Restart only one member at a time."),
    RELOAD_REFUSED(
            1712,
            ExitCode.CONFIGURATION,
            "Reload refused",
            "The new files cannot be used, for the reasons shown with this message. Nothing has changed: the member"
                    + " keeps its previous configuration.",
            "Fix them and reload again; `raftkms config check FILE` shows configuration errors."),
    RELOAD_NOT_NOW(
            1713,
            ExitCode.WRONG_PLACE,
            "Cannot reload now",
            "The member is starting or stopping, or another reload is in progress.",
            "Run the command again."),
    // Processes and ports
    PORT_IN_USE(
            1401,
            ExitCode.ENVIRONMENT,
            "Port in use",
            "Another process listens on a port that this member needs.",
            "Stop it, or change the port in the configuration; `ss -ltnp` names the process."),
    DATA_DIRECTORY_IN_USE(
            1402,
            ExitCode.ENVIRONMENT,
            "Data directory in use",
            "Another process has locked the data directory: this member is already running.",
            "Stop the other process. Never copy the directory to start a second one."),
    DATA_DIRECTORY_UNUSABLE(
            1404,
            ExitCode.ENVIRONMENT,
            "Data directory unusable",
            "The data directory is missing, not a directory, or cannot be locked.",
            "Check that its file system is mounted, and check its owner and mode."),
    ADDRESS_UNUSABLE(
            1405,
            ExitCode.ENVIRONMENT,
            "Address cannot be bound",
            "The listen address does not belong to this host, or this user may not use the port.",
            "Set bind in [cluster] or listen in [http] to an address of this host, and use a port above 1023."),
    SOCKET_IN_USE(
            1403,
            ExitCode.ENVIRONMENT,
            "Admin socket cannot be opened",
            "The unix socket for commands could not be created.",
            "Check its directory's owner and mode, and that no other member uses the path."),
    // Commands to a running cluster
    MEMBER_NOT_RUNNING(
            1501,
            ExitCode.WRONG_PLACE,
            "Member not running",
            "Nothing listens on the admin socket of this configuration.",
            "Start the member: `raftkms start -c FILE`. If it is running, run the command as a user who may open the socket."),
    NOT_THE_LEADER(
            1502,
            ExitCode.WRONG_PLACE,
            "This member is not the leader",
            "Only on the leader's own host can a mark be lowered or a key be unsealed. While the leader runs an older version, every command has to run there.",
            "Run the command shown on the member shown."),
    MEMBER_TOO_OLD(
            1503,
            ExitCode.WRONG_PLACE,
            "Member runs an older release",
            "The running member, or the leader, does not have this command yet. Nothing was changed.",
            "Upgrade and restart every member, then run the command again."),
    NO_LEADER(
            3201,
            ExitCode.NO_LEADER,
            "No leader",
            "The cluster had no leader within the time limit.",
            "Start the members named as missing; a majority must reach each other. Then run the command again."),
    OUTCOME_UNKNOWN(
            3202,
            ExitCode.NO_LEADER,
            "Outcome unknown",
            "The connection or the leader was lost before the command was confirmed. It may or may not have taken effect.",
            "Run the same command again: with the same values it changes nothing twice."),
    TRANSFER_FAILED(
            3203,
            ExitCode.NO_LEADER,
            "Leadership did not move",
            "The transfer did not complete in time; the current leader stays leader.",
            "Check the members with `raftkms cluster status`, then try again."),
    // Membership and planned work
    GROUP_CONFLICT(
            3401,
            ExitCode.NO_LEADER,
            "Conflicting membership change",
            "Another membership change is in progress, or the membership has changed since the command started. Only"
                    + " one member can change at a time.",
            "Check `raftkms cluster status`, then run the command again if it is still needed."),
    GROUP_NO_ANSWER(
            3402,
            ExitCode.NO_LEADER,
            "A member does not answer",
            "The new member, or another one that the change needs, does not answer or did not catch up. Nobody was added.",
            "Start that member, check addresses and ports between the members, then run the same command again."),
    GROUP_CHANGE_FAILED(
            2701,
            ExitCode.REFUSED,
            "Invalid membership change",
            "The name or address of the member to add is taken, or the member to replace is not in the cluster.",
            "Check `raftkms cluster status`."),
    GROUP_QUORUM(
            2702,
            ExitCode.REFUSED,
            "Too few voters up to date",
            "After the change, too few voters would be up to date: the validator would stop at once or at the next failure.",
            "Start the members named here and wait until `raftkms cluster status` shows BEHIND 0 for them."),
    GROUP_LEADER_STAYS(
            2703,
            ExitCode.REFUSED,
            "Cannot remove the leader",
            "Removing the leader would leave the other members without one.",
            "Run `raftkms cluster transfer` first, then this command again."),
    SUCCESSOR_LACKS_KEYS(
            2704,
            ExitCode.REFUSED,
            "New member cannot sign yet",
            "The new member has joined, but cannot sign with every enrolled key. The old member stays until it can.",
            "Import the keys on the new member (raftkms softsign import), run `raftkms reload` there, then run the same command again."),
    DRAIN_REFUSED(
            2705,
            ExitCode.REFUSED,
            "Cannot drain this member",
            "No other member can take over. That takes a voter that is up to date, can sign with every enrolled key and is not drained.",
            "Undrain or repair another member first: `raftkms cluster status` shows them."),
    GROUP_TOO_SMALL(
            2707,
            ExitCode.REFUSED,
            "Too few voters",
            "A cluster with fewer than three voters tolerates no failure, and two are worse than one: if either fails, both stop signing.",
            "From one member to three: `raftkms cluster grow`. To remove one of three, replace it: `raftkms cluster"
                    + " replace`. To go down to one: seal the keys with `raftkms state export --final` and move them"
                    + " into a new cluster."),
    JOINER_TOO_OLD(
            2708,
            ExitCode.REFUSED,
            "New member's version is too old",
            "The cluster writes log entries that the new member's version cannot read; it would halt at the first one.",
            "Install the other members' version of raftkms on it, start it, and run the same command again."),
    WITNESS_REFUSED(
            2712,
            ExitCode.REFUSED,
            "Not through a witness",
            "A witness has no key and is trusted less. Commands that let a key sign, hand out a signature or add a member are not taken from it.",
            "Run the command on a member that has the key."),
    GROWTH_REFUSED(
            2709,
            ExitCode.REFUSED,
            "Cannot expand this cluster",
            "The cluster, its keys or its configuration do not meet the requirements of `raftkms cluster grow`. Nothing was sealed.",
            "Fix the reason shown and run the same command again."),
    GROWTH_SEALED_BEFORE(
            2710,
            ExitCode.REFUSED,
            "Key was already sealed",
            "The key was sealed earlier, not by this command. Another signer may have continued from an earlier export.",
            "Remove its chain from raftkms.toml and run the command again. The key comes back only with the state file of"
                    + " the signer that had it since: docs/life-cycle.md, \"Move out\"."),
    GROWTH_OTHER_DIRECTORY(
            2711,
            ExitCode.REFUSED,
            "Directory of another cluster or command",
            "`raftkms cluster grow` did not create this directory for this cluster and these members, or its record was changed.",
            "Name the same members as the first time, or another --out. Shred homes that you no longer need: they contain keys."),
    MEMBER_REMOVED(
            2706,
            ExitCode.UNSAFE,
            "This member was removed",
            "The cluster removed this member and continues without it. Its member id cannot be used again.",
            "If that was intended, shred its home and never start it again. To have a member on this host again,"
                    + " create a new home with `raftkms cluster add`."),
    NO_CLUSTER_TABLE(
            1622,
            ExitCode.CONFIGURATION,
            "No cluster configured",
            "The configuration has no [cluster]. A single member made by `raftkms init` cannot take in others, because its CA key was never stored.",
            "From one member to three: `raftkms cluster grow`; see docs/membership.md."),
    EXPORT_NOT_WRITTEN(
            1605,
            ExitCode.FILE,
            "Export not written",
            "The export file could not be written.",
            "Set --out to a new file in a writable directory; the same command produces the file again."),
    EXPORT_NO_SIGNATURE(
            1606,
            ExitCode.KEY,
            "Key did not sign the export",
            "The file contains the last signature, so that the next signer can repeat it. The leader's key did not produce it.",
            "Check the key in `raftkms cluster status`, or transfer leadership to another member; then run the same command again."),
    EXPORT_NOT_SIGNED(
            1607,
            ExitCode.TLS,
            "Bundle not signed",
            "A member signs bundles with its TLS key, which could not be used.",
            "Check the files of [tls], then run the same command again."),
    // State of a member, refused for safety
    IDENTITY_MISSING(
            2010,
            ExitCode.STATE,
            "Member identity missing",
            "data/identity.json does not exist. `start` never creates it: a member that lost its data must not come back as a new one.",
            "If data/ is on a volume that is not mounted, mount it. If a member lost its data, replace it; a single member:"
                    + " docs/disaster-recovery.md, \"A single member lost its data\". Only for a home that never ran, also one"
                    + " of tmkms: `raftkms init HOME`."),
    IDENTITY_DAMAGED(
            2001,
            ExitCode.STATE,
            "Identity damaged",
            "data/identity.json is damaged or was changed.",
            "Do not repair it by hand: replace the member."),
    IDENTITY_MISMATCH(
            2101,
            ExitCode.FOREIGN,
            "Member of another cluster",
            "The identity, configuration and certificate do not name the same cluster and member.",
            "Put the matching data, tls and configuration together. Never give one member's data to another."),
    RAFT_DATA_FOREIGN(
            2102,
            ExitCode.FOREIGN,
            "Raft data of another cluster or member",
            "The Raft directory does not belong to the cluster and member that the identity beside it names.",
            "Put the matching directories together. Never give one member's data to another."),
    RUN_RECORD_MISSING(
            2011,
            ExitCode.STATE,
            "Run record missing",
            "data/run.json is missing, although other data of this member exists.",
            "The directory was emptied or partly copied. Never restore a member: replace it."),
    RUN_RECORD_DAMAGED(
            2002,
            ExitCode.STATE,
            "Run record damaged",
            "data/run.json is damaged or was changed.",
            "Do not repair it by hand: replace the member."),
    WATERMARK_MISSING(
            2015,
            ExitCode.STATE,
            "Watermark missing",
            "data/watermark is missing or lacks a key, although other data of this member exists.",
            "The directory was emptied or partly copied. Never restore a member: replace it."),
    WATERMARK_DAMAGED(
            2003,
            ExitCode.STATE,
            "Watermark damaged",
            "Both copies of a key's high-water mark in data/watermark are damaged.",
            "Do not repair it by hand: replace the member."),
    WATERMARK_REGRESSION(
            2004,
            ExitCode.STATE,
            "Cluster log older than this member",
            "The cluster's log would undo or repeat what this member has already applied: this member's Raft data was"
                    + " reset or swapped, or the other members were restored to an older state.",
            "Do not start this member again. If only its own data was touched, replace it. If the others were"
                    + " restored, stop them: this member has the newest state."),
    WATERMARK_AHEAD(
            2016,
            ExitCode.STATE,
            "Watermark ahead of the log",
            "After replaying its log, this member's ledger is behind what data/watermark records.",
            "The Raft data comes from an older copy. Never restore a member: replace it."),
    PEERS_FILE_MISSING(
            2601,
            ExitCode.STATE,
            "Peer record missing",
            "data/peers.json is missing, although other data of this member exists.",
            "The directory was emptied or partly copied. Never restore a member: replace it."),
    PEERS_FILE_DAMAGED(
            2602,
            ExitCode.STATE,
            "Peer record damaged",
            "data/peers.json is damaged or was changed.",
            "Do not repair it by hand: replace the member."),
    HELLO_NOT_A_MEMBER(
            2603,
            ExitCode.FOREIGN,
            "Member of another cluster",
            "A running member reports that it belongs to another cluster.",
            "Put the matching configuration, tls and data together."),
    HELLO_BEGUN_ANEW(
            2604,
            ExitCode.STATE,
            "Member data lost or recreated",
            "Another member knows this one from an earlier data directory: the disk or volume was lost, or a second machine uses the same identity.",
            "If the right volume is not mounted, mount it. Otherwise replace the member: never restart it with an empty data directory."),
    HELLO_STATE_OLD(
            2605,
            ExitCode.STATE,
            "State older than acknowledged",
            "This member's Raft directory lacks entries or terms that it acknowledged to another member: it was"
                    + " replaced by an older copy, or its end was lost.",
            "Never restore a member: replace it. If the newer directory still exists, start with that one."),
    HELLO_START_SUPERSEDED(
            2606,
            ExitCode.UNSAFE,
            "Superseded by another start",
            "Another member has seen a newer start of this member, or another start with the same number: two copies of its data directory exist.",
            "Stop the other copy. Keep only the original; if you are not certain which one that is, replace the member."),
    HELLO_RUNS_TWICE(
            2607,
            ExitCode.UNSAFE,
            "Member already running",
            "An earlier start of this member still answers at its address after 30 seconds.",
            "Stop one of the two. Run a data directory on one machine only, and never run a copy of it."),
    RAFT_LOG_TORN(
            2012,
            ExitCode.STATE,
            "Raft log torn",
            "The last record of the log is incomplete: power was lost during the write, or the disk lost data that it had confirmed.",
            "Do not repair it by hand: replace the member."),
    VOTE_FILE_DAMAGED(
            2013,
            ExitCode.STATE,
            "Vote file damaged",
            "The file with Raft's term and vote is missing or damaged.",
            "Do not repair it by hand: replace the member."),
    VOTE_FILE_OLD(
            2014,
            ExitCode.STATE,
            "Vote file outdated",
            "The file with Raft's vote is older than the log: this member could vote twice in one term.",
            "Never restore a member: replace it."),
    RAFT_GROUP_FILE_DAMAGED(
            2017,
            ExitCode.STATE,
            "Raft membership file damaged",
            "The file that lists the members of the Raft group is damaged.",
            "Do not repair it by hand: replace the member."),
    RAFT_LOG_DAMAGED(
            2005,
            ExitCode.STATE,
            "Raft log damaged",
            "The log is damaged or was changed.",
            "Do not repair it by hand: replace the member."),
    RAFT_LOG_LOST(
            2006,
            ExitCode.STATE,
            "Raft log lost or outdated",
            "The log is missing, or ends before entries that this member is known to have applied.",
            "The directory was emptied or restored from a copy. Never restore a member: replace it."),
    SNAPSHOT_DAMAGED(
            2007,
            ExitCode.STATE,
            "Snapshot damaged",
            "The snapshot's checksum or format is wrong.",
            "Do not repair it by hand: replace the member."),
    FORMAT_VERSION_UNKNOWN(
            2008,
            ExitCode.STATE,
            "Unknown file format version",
            "A file in the data directory is intact, but this version of raftkms does not know its format.",
            "Install the version of raftkms that wrote it, or a newer one, and start the member again."),
    // Commands, refused for safety
    ENROLMENT_REFUSED(
            2201,
            ExitCode.REFUSED,
            "Enrolment refused",
            "The key is already enrolled on this chain with other values, or is sealed, or the values given are not"
                    + " valid for this key. Nothing was changed.",
            "See `raftkms state show`: an enrolled key needs nothing more. If the key has signed elsewhere since: `raftkms"
                    + " state raise`, or `raftkms state import --raise` with the state file of that signer."),
    IMPORT_REFUSED(
            2202,
            ExitCode.REFUSED,
            "State file refused",
            "The file does not match the chain and key, or would move the high-water mark in the wrong direction.",
            "See the reason; `raftkms state import --dry-run` shows what a file contains."),
    IMPORT_HEIGHT_ZERO(
            2203,
            ExitCode.REFUSED,
            "State file at height 0",
            "The file says that nothing was ever signed. Importing it would protect nothing.",
            "Find the right file: a node whose key is elsewhere has one of height 0, and tmkms creates one wherever it"
                    + " starts without one. Only for a key that has never signed on the chain: `raftkms state init"
                    + " --new-chain`. If the right one is lost,"
                    + " stop every signer of the key, wait for three new blocks, and run `raftkms state init --height H` with the"
                    + " height of the newest block."),
    IMPORT_FOREIGN(
            2209,
            ExitCode.REFUSED,
            "State file of another key or chain",
            "The last signature in the file is by another key, or for another chain or position. Every validator has a"
                    + " file of this name, and the height of another one says nothing about this key. Nothing was changed.",
            "Find the file that the signer of this key and chain wrote last. If it is lost,"
                    + " stop every signer of the key, wait for three new blocks, and run `raftkms state init --height H` with the"
                    + " height of the newest block."),
    STATE_FILE_DAMAGED(
            2205,
            ExitCode.REFUSED,
            "State file damaged",
            "The file is not a state file of CometBFT, tmkms or Horcrux, or contradicts itself.",
            "Copy the file from the old signer again, after stopping it. Do not edit it or use an older copy. If no"
                    + " intact file exists,"
                    + " stop every signer of the key, wait for three new blocks, and run `raftkms state init --height H` with the"
                    + " height of the newest block."),
    NOT_CONFIRMED(
            2206,
            ExitCode.REFUSED,
            "Not confirmed",
            "The command needs confirmation that the old signer is stopped for good.",
            "Stop it, then confirm, or add --old-signer-stopped."),
    HOME_OF_A_MEMBER(
            2207,
            ExitCode.REFUSED,
            "Home of a cluster member",
            "The home belongs to a member of a cluster. With a new identity the cluster would reject it, and the loss"
                    + " of its data would go unnoticed.",
            "Replace the member with `raftkms cluster replace`, or choose another home."),
    ENROLMENT_ELSEWHERE(
            2208,
            ExitCode.REFUSED,
            "First mark must come from elsewhere",
            "The key has signed before: in the cluster from which `raftkms cluster recover` or `raftkms cluster grow`"
                    + " made this home, or here, before data/ was lost. With the mark given, it could sign the same"
                    + " heights again. Nothing was enrolled.",
            "Run the command shown. If what it needs is lost: docs/disaster-recovery.md, \"Everything is lost\"."),
    RECOVERY_SOURCE_UNUSABLE(
            2551,
            ExitCode.REFUSED,
            "Recovery source unusable",
            "The source cannot be identified: it is not a member's data directory or bundle, or its identity is damaged.",
            "See the reason; use another copy. If there is none, leave it out, and give a --margin that reaches the chain's"
                    + " current height."),
    RECOVERY_SOURCE_FOREIGN(
            2552,
            ExitCode.FOREIGN,
            "Recovery sources of different clusters",
            "The recovery sources belong to more than one cluster.",
            "Leave out sources that do not belong to the lost cluster."),
    RECOVERY_SOURCE_DAMAGED(
            2553,
            ExitCode.STATE,
            "Recovery source damaged",
            "Part of a source cannot be read, so the member's high-water mark may have been higher than the source shows.",
            "Use a better copy if there is one; otherwise add --accept-damage, and give a --margin that reaches the chain's"
                    + " current height."),
    RECOVERY_MEMBER_ANSWERS(
            2554,
            ExitCode.UNSAFE,
            "Old member still answers",
            "A member of the lost cluster is still running, or another program listens on its port. Two clusters with the same key sign twice.",
            "Stop it, and destroy or fence it for good. If the old cluster only lacks a leader, bring its members back instead."),
    RECOVERY_NOT_FENCED(
            2555,
            ExitCode.REFUSED,
            "Old member not accounted for",
            "You must state how each member of the lost cluster was destroyed or fenced.",
            "Add --fenced NAME=TEXT for each member named here, or run the command on a terminal."),
    RECOVERY_FLOOR_OVERFLOW(
            2556,
            ExitCode.REFUSED,
            "Floor above the maximum height",
            "The highest high-water mark plus the margin exceeds the maximum height.",
            "Check the source named here: no chain reaches such a height."),
    RECOVERY_NOTHING_FOUND(
            2557,
            ExitCode.REFUSED,
            "No key in any source",
            "The sources contain no key, so there is nothing to recover.",
            "Use other sources. If there are none, see docs/disaster-recovery.md, \"Everything is lost\"."),
    RECOVERY_FILE_REFUSED(
            2558,
            ExitCode.REFUSED,
            "Recovery file refused",
            "The file is not what `raftkms cluster recover` wrote.",
            "Copy the file again from beside the new homes. Do not edit it; for a larger margin, run `raftkms state raise`"
                    + " after the recovery, before you resume the keys."),
    RECOVERY_OTHER_CLUSTER(
            2559,
            ExitCode.FOREIGN,
            "Recovery of another cluster",
            "The recovery file is valid only for the cluster whose homes were created with it.",
            "Run the command on a member of the cluster that it names."),
    RECOVERY_REFUSED(
            2560,
            ExitCode.REFUSED,
            "Recovery refused by the ledger",
            "A key is already enrolled here with other values than in the recovery file. Nothing was changed.",
            "If the new cluster signs with the key, nothing is missing. If it was enrolled too low by mistake: `raftkms state"
                    + " raise`. Never make a second cluster while this one can run."),
    RECOVERY_MARGIN_SMALL(
            2561,
            ExitCode.REFUSED,
            "Margin smaller than the chain's growth",
            "Since the newest vote in the sources, the chain has probably made more blocks than --margin covers. The lost"
                    + " cluster, or one that was recovered from it, may have signed them.",
            "Give the margin shown or a larger one. If the estimate is wrong, add --chain-height H"
                    + " with the chain's current height, or --rpc with the address of a node that is in sync."),
    RECOVERY_SEALS_UNKNOWN(
            2562,
            ExitCode.REFUSED,
            "Seals after the bundle unknown",
            "Only bundles are left. They do not show whether a key was given to another signer after they were made. If"
                    + " it was, it must stay sealed here.",
            "Add --sealed-since CHAIN-ID for each key that left since (`raftkms state export --final`, `raftkms cluster"
                    + " grow`), or --sealed-since none. If nobody is certain, watch the chain: --rpc and --watch-blocks."),
    RAISE_REFUSED(
            2501,
            ExitCode.REFUSED,
            "Raise refused",
            "The high-water mark cannot be raised to this position: it is already there or higher, or the key is sealed or not enrolled.",
            "See the reason; `raftkms state show` prints the mark."),
    LOWER_REFUSED(
            2502,
            ExitCode.REFUSED,
            "Lowering refused",
            "The high-water mark can be lowered only while the key is paused, and only as far as raftkms still knows what was signed above.",
            "See the reason; it names the command to run."),
    PAUSE_REFUSED(
            2503,
            ExitCode.REFUSED,
            "Nothing to pause or resume",
            "No enrolled key matches the command.",
            "`raftkms state show` prints the enrolled keys and their chains."),
    LOWER_NOT_CONFIRMED(
            2504,
            ExitCode.REFUSED,
            "Lowering not confirmed",
            "Lowering the high-water mark lets heights be signed again. That is right only on a chain that was restarted.",
            "Run the command on a terminal and type the confirmation that it asks for."),
    EXPORT_NOT_FINAL(
            2505,
            ExitCode.REFUSED,
            "Not exported for another signer",
            "The key can still sign here. If another signer continued from this file, both would sign.",
            "Add --final, which seals the key here for good, or use --format bundle, which no signer accepts as a state file."),
    EXPORT_REFUSED(
            2506,
            ExitCode.REFUSED,
            "Export refused",
            "The key is not enrolled, or was unsealed during the export.",
            "See the reason; `raftkms state show` prints the enrolled keys."),
    EXPORT_NOT_CONFIRMED(
            2507,
            ExitCode.REFUSED,
            "Sealing not confirmed",
            "A sealed key can no longer sign here.",
            "Run the command on a terminal and type the confirmation that it asks for, or add --yes."),
    BUNDLE_REFUSED(
            2508,
            ExitCode.REFUSED,
            "Bundle refused",
            "The file is not a bundle of the cluster that the CA certificate belongs to, or it was changed.",
            "See the reason; use another copy, or the CA certificate of the cluster that wrote it."),
    FOREIGN_SIGNATURE(
            2509,
            ExitCode.REFUSED,
            "Another signer signs with this key",
            "While this command watched the chain, a new block carried a signature by this key that this cluster did"
                    + " not make. Nothing was enrolled.",
            "Stop the other signer for good, then copy its state file, and import that copy."),
    WATCH_NOT_DONE(
            2510,
            ExitCode.REFUSED,
            "Watch not finished",
            "Too few blocks could be watched to tell whether another signer uses the key. Nothing was enrolled.",
            "See the reason: check --rpc, repeat it to name several nodes, or watch fewer blocks if the chain is slow."),
    UPGRADE_REFUSED(
            2511,
            ExitCode.REFUSED,
            "Upgrade not finalized",
            "Not every member reports a version that can read the next log entry format; a member that cannot would halt.",
            "Install the new version on the members named here, start them, and run the command again."),
    DEFINITION_REFUSED(
            2520,
            ExitCode.REFUSED,
            "Definition not changed",
            "The definition of a chain or a relay cannot be changed like this.",
            "Follow the message."),
    ROTATION_REFUSED(
            2530,
            ExitCode.REFUSED,
            "Rotation refused",
            "The rotation of a chain's key cannot begin, continue or be cancelled like this, or the command cannot run while a rotation is pending.",
            "Follow the message. Do not send a transaction that `raftkms chain rotate` has not printed."),
    ROTATION_NOT_READY(
            2531,
            ExitCode.REFUSED,
            "Rotation not ready",
            "The rotation is pending, but a member does not answer or cannot sign with the new key, so the transaction is not printed. The chain goes on with its present key.",
            "Start or fix that member, and repeat the command. It keeps the same key."),
    CHANGE_NOT_CONFIRMED(
            2540,
            ExitCode.REFUSED,
            "Change of chains not confirmed",
            "The command changes the settings of chains on all members. Nothing was changed.",
            "Run the command on a terminal and type the confirmation that it asks for, or add --yes."),
    DEFINITION_NOT_ACCEPTED(
            2521,
            ExitCode.FOUND,
            "Definition not accepted",
            "The log has a definition of a chain or a relay that this member cannot verify, or that is older than the one it has. The member keeps its last verified definition.",
            "If the member that signed it was just removed, wait: another member signs it again. Otherwise a member has forged or replayed a log entry: replace that member, and repeat the last change of the chain or relay on a member that shows this warning."),
    FREE_REFUSED(
            2512,
            ExitCode.REFUSED,
            "Guessed vote not freed",
            "A member reserved a vote before the node asked for it, and then ended. Only that member can prove that it did"
                    + " not sign the vote.",
            "See the reason. If nothing helps, the validator misses this one vote, and signs the next."),
    CONFIRMATION_REFUSED(
            2513,
            ExitCode.REFUSED,
            "Mark cannot be confirmed now",
            "The chain confirms only the mark of a key that is enrolled, not paused and not sealed. It needs an RPC address,"
                    + " and log entries of version 4.",
            "See the reason; `raftkms cluster status` names the next step for the chain."),
    NOT_CONFIRMED_IN_TIME(
            2514,
            ExitCode.REFUSED,
            "Mark not confirmed in time",
            "The leader has not read two new blocks yet. It keeps trying for as long as it leads.",
            "If the RPC node fails or is behind, give another one with --rpc. If the chain is halted and waits for this"
                    + " validator, run `raftkms state raise` with --chain-waits."),
    TAKE_OVER_REFUSED(
            2545,
            ExitCode.REFUSED,
            "Take-over refused",
            "The cluster cannot take over the chain like this. Nothing was changed, so the old signer can keep running.",
            "Follow the message."),
    TAKE_OVER_UNFINISHED(
            2546,
            ExitCode.REFUSED,
            "Take-over not finished",
            "The key is enrolled, but the command has not seen a vote yet. The cluster signs as soon as it can.",
            "Do not start the old signer again. Fix the cause, then run the same command again."),
    COPIED_KEY(
            2515,
            ExitCode.UNSAFE,
            "Another signer uses an enrolled key",
            "A commit of the chain has a valid signature of an enrolled key that this cluster did not make: the key was"
                    + " copied, or the old signer still runs. Two signers can sign twice. The member keeps running;"
                    + " with stop_on_foreign_signature, the key is paused on all members.",
            "Stop the other signer for good. Until it is found, `raftkms pause -c FILE` on any member stops the key"
                    + " here. With `rpc`, the mark is raised to every signature seen. Before you resume it,"
                    + " wait for three new blocks, and run `raftkms state raise --height H` with the height of the newest block."),
    CHAIN_NOT_WAITING(
            2517,
            ExitCode.REFUSED,
            "Chain does not wait there",
            "--chain-waits is only for a chain that is halted, and only for the height at which it is halted. Nothing was"
                    + " changed.",
            "A chain that makes blocks confirms the mark: `raftkms cluster status` says how. If it is halted at height H,"
                    + " give its RPC address with --rpc, or give --height with H minus 1."),
    HALT_NOT_CONFIRMED(
            2518,
            ExitCode.REFUSED,
            "Mark on a halted chain not confirmed",
            "On a halted chain, a mark that is too low can cause a double signature, and a mark that is too high can keep"
                    + " the chain halted. Nothing was changed.",
            "Check the height, then run the command on a terminal and type the confirmation that it asks for."),
    MARK_UNCONFIRMED(
            2519,
            ExitCode.REFUSED,
            "Unconfirmed mark not handed over",
            "The key may have signed above its high-water mark, for example before this member was restored from a backup."
                    + " The next signer would trust the mark, and could sign twice.",
            "Let the chain confirm the mark: wait until `raftkms cluster status` shows the chain as signing, or run `raftkms"
                    + " state confirm` with --rpc. Then run the command again. If the chain is halted, and you know"
                    + " that the key has signed nothing above the mark, `raftkms state export` takes --accept-unconfirmed."),
    MARK_BELOW_SIGNATURE(
            2516,
            ExitCode.REFUSED,
            "Mark below a signature on the chain",
            "A commit of the chain has a signature of this key above the mark that the command would leave. The key"
                    + " could sign there twice. Nothing was changed.",
            "Stop every other signer of the key. Then import the state file that the last one wrote, or raise the mark"
                    + " above the signature."),
    // Drills and conformance
    KEY_MAY_BE_IN_USE(
            2781,
            ExitCode.REFUSED,
            "Not confirmed as a throw-away key",
            "The command makes a signer sign at heights that the command chooses. With a validator's key, that can get"
                    + " the validator slashed or stop it.",
            "Use a key that no validator has or will have, and confirm it, or add --throw-away-key."),
    DRILL_REFUSED(
            2782,
            ExitCode.REFUSED,
            "Drill refused",
            "A drill starts only while every member is running and ready, and while the validator asks for votes to measure. A site is taken away only if a majority with the key remains.",
            "Do what the message says; `raftkms cluster status` shows the members."),
    DRILL_NOT_CONFIRMED(
            2783,
            ExitCode.REFUSED,
            "Drill not confirmed",
            "A drill takes leadership away, kills a member, or silences a site, while validators are signing.",
            "Run the command on a terminal and type the confirmation that it asks for, or add --yes."),
    DRILL_NOT_RECOVERED(
            3701,
            ExitCode.NO_LEADER,
            "No recovery after a drill round",
            "After a round, not every member was ready again in time, or no vote was signed. The drill stopped there.",
            "Bring back what the message names, before anything else fails."),
    DRILL_NOT_DONE(
            3702,
            ExitCode.NO_LEADER,
            "Drill not carried out",
            "The leader runs on another host, and nobody ran the command shown there.",
            "Start the drill again, and run the command shown on the leader's host while the drill waits."),
    // Disk
    DISK_WRITE_FAILED(
            2301,
            ExitCode.DISK,
            "Disk write failed",
            "A write or fsync failed: it is unknown what the disk holds.",
            "Check the disk and its free space before starting the member again; after an I/O error (EIO), replace the disk and the member."),
    DISK_SPACE_LOW(
            2901,
            ExitCode.DISK,
            "Low disk space",
            "The data directory has less free space than warn_free_mb in [disk]. A warning: the member keeps running.",
            "Free space on the file system of data/ before it falls below floor_free_mb."),
    DISK_SPACE_FLOOR(
            2902,
            ExitCode.DISK,
            "Disk almost full",
            "The data directory has less free space than floor_free_mb in [disk], or no more files can be created. The"
                    + " member hands over leadership and stands for election only while no other member leads. It"
                    + " stops when a write fails.",
            "Free space or inodes on the file system of data/; the member then stands for election again by itself. Delete nothing in data/."),
    DATA_DIRECTORY_GONE(
            2903,
            ExitCode.DISK,
            "Data directory gone",
            "While the member was running, its data directory or a part of it was removed, replaced or unmounted."
                    + " Anything written since may be lost.",
            "If a volume was unmounted, mount it and start the member. If files were removed, replace the member."),
    DISK_SLOW(
            2904,
            ExitCode.DISK,
            "Disk too slow",
            "Forcing the log takes seconds. The member leads only while no other can, and goes on voting.",
            "Check the disk, its RAID, or the limits of the volume."),
    DISK_READ_FAILED(
            2302,
            ExitCode.DISK,
            "Disk read failed",
            "A file of this member's data exists but cannot be read.",
            "Check the disk, and the file's owner and mode. After an I/O error (EIO), replace the disk and the member."),
    // Fail-stop for safety
    SETTING_UNSAFE(
            2401,
            ExitCode.UNSAFE,
            "Unsafe Raft setting",
            "A Raft setting that can lose acknowledged entries is on.",
            "Remove the system property or option that sets it."),
    // Audit and inspection
    AUDIT_MISSING(
            1641,
            ExitCode.FILE,
            "No audit found",
            "The directory is missing or contains no audit file.",
            "Name the directory with the audit files, usually data/audit of a member; [audit] may be disabled."),
    AUDIT_UNREADABLE(
            1642,
            ExitCode.FILE,
            "Audit unreadable",
            "An audit file or the anchor cannot be read.",
            "Run the command as the member's user, or on a readable copy."),
    NOT_A_DATA_DIRECTORY(
            1643,
            ExitCode.FILE,
            "Not a data directory",
            "The directory contains none of a member's files.",
            "Name a member's data directory or a copy of it; it contains identity.json and raft/."),
    AUDIT_DAMAGED(
            2801,
            ExitCode.REFUSED,
            "Audit was changed",
            "The hash chain is broken at the file and line shown: something was changed, removed or added.",
            "Keep the files as they are, and compare them with the audits of the other members; signing is unaffected."),
    DATA_DAMAGED(
            2802,
            ExitCode.STATE,
            "Damaged data",
            "A file in the data directory is damaged or incomplete.",
            "If a member is running on the directory, stop it and inspect a copy; otherwise replace the member."),
    ENTRY_UNKNOWN(
            2402,
            ExitCode.UNSAFE,
            "Unknown log entry",
            "The log contains an entry that this version of raftkms does not know.",
            "Run the version of raftkms that wrote it, or a newer one, on this member."),
    // Fail-stop, restarted by the supervisor
    APPLY_FAILED(
            3001,
            ExitCode.FAIL_STOP,
            "Log entry could not be applied",
            "The ledger failed on a committed entry; the member stopped before it could give a wrong answer.",
            "Its supervisor restarts it. If it happens again, report it with the log."),
    RAFT_CLOSED(
            3002,
            ExitCode.FAIL_STOP,
            "Raft stopped unexpectedly",
            "Raft shut down on this member without being asked to.",
            "Its supervisor restarts it. See the log lines before this one."),
    RAFT_WORKER_DEAD(
            3003,
            ExitCode.FAIL_STOP,
            "Raft thread dead",
            "A thread that Raft needs died or hangs.",
            "Its supervisor restarts it. See the log lines before this one."),
    RAFT_START_FAILED(
            3004,
            ExitCode.FAIL_STOP,
            "Raft did not start",
            "Raft could not be started.",
            "Its supervisor restarts it. See the log lines before this one."),
    FILE_LIMIT(
            3601,
            ExitCode.FAIL_STOP,
            "Too many open files",
            "The process or the host has reached its limit of open files and connections, so a file could not be opened. Nothing was written.",
            "Its supervisor restarts it. Raise the limit of open files, and find out who opens so many connections."),
    THREAD_DIED(
            3005,
            ExitCode.FAIL_STOP,
            "Thread died",
            "A thread ended with an unhandled error; the member stopped instead of running without it.",
            "Its supervisor restarts it. Report it with the log lines before this one."),
    OUT_OF_MEMORY(
            3101,
            ExitCode.OUT_OF_MEMORY,
            "Out of memory",
            "The process ran out of memory and stopped.",
            "Its supervisor restarts it. If it happens again, give it more heap (-Xmx).");

    private final int number;
    private final ExitCode exitCode;
    private final String title;
    private final String explanation;
    private final String toDo;

    MessageCode(int number, ExitCode exitCode, String title, String explanation, String toDo) {
        this.number = number;
        this.exitCode = exitCode;
        this.title = title;
        this.explanation = explanation;
        this.toDo = toDo;
    }

    /** As {@code RK-1004}: stable for ever. */
    public String code() {
        return String.format(Locale.ROOT, "RK-%04d", number);
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    /** What happened, in a few words. */
    public String title() {
        return title;
    }

    /** What it means. */
    public String explanation() {
        return explanation;
    }

    /** What to do about it. */
    public String toDo() {
        return toDo;
    }

    @Override
    public String toString() {
        return code();
    }
}
