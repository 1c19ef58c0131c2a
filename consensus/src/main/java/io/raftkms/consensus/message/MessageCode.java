package io.raftkms.consensus.message;

import java.util.Locale;

/**
 * The codes of all errors and warnings. A code never changes its meaning, and a retired code is not reused.
 * docs/reference/messages.md is generated from this table.
 *
 * <ul>
 *   <li>RK-1nnn: the configuration or the environment must be fixed.
 *   <li>RK-2nnn: raftkms refused to continue for safety.
 *   <li>RK-3nnn: a restart or a retry can help.
 * </ul>
 */
public enum MessageCode implements ProblemCode {
    // General
    UNEXPECTED(
            1,
            ExitCode.UNEXPECTED,
            "Unexpected error",
            "raftkms has no specific message for this error. Nothing was signed as a result of the error.",
            "Run the command again with -v to get the stack trace, and report the error."),
    USAGE(
            2,
            ExitCode.USAGE,
            "Invalid options or arguments",
            "The command does not accept these options or arguments.",
            "Run the command with --help."),
    // Configuration file
    CONFIGURATION_MISSING(
            1001,
            ExitCode.FILE,
            "Configuration file missing",
            "No configuration file was found.",
            "Run the command on a member's host, or pass the path of the configuration file with -c. To add this host"
                    + " to a cluster, pass an invitation to `raftkms join`. If you have no cluster yet, run"
                    + " `raftkms cluster init`, or `raftkms init` for a single member."),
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
            "Fix the line. Strings need quotes, and table names need brackets."),
    CONFIGURATION_UNKNOWN_KEY(
            1004,
            ExitCode.CONFIGURATION,
            "Unknown setting",
            "This setting is not valid in this table. raftkms rejects unknown settings, because they may be typos.",
            "Correct or remove the setting. For a list of all settings, see docs/reference/configuration.md."),
    CONFIGURATION_MISSING_KEY(
            1005,
            ExitCode.CONFIGURATION,
            "Setting missing",
            "A required setting is missing from the table.",
            "Add the setting to the table."),
    CONFIGURATION_WRONG_TYPE(
            1006,
            ExitCode.CONFIGURATION,
            "Value of the wrong type",
            "The value has the wrong type, such as text instead of a number.",
            "Use the type shown in the message."),
    CONFIGURATION_OUT_OF_RANGE(
            1007,
            ExitCode.CONFIGURATION,
            "Number out of range",
            "The number is outside the allowed range.",
            "Choose a value within the range shown."),
    CONFIGURATION_BAD_VALUE(
            1008,
            ExitCode.CONFIGURATION,
            "Invalid value",
            "The value has the right type but the wrong format.",
            "Use the format shown in the message."),
    CONFIGURATION_CONFLICT(
            1009,
            ExitCode.CONFIGURATION,
            "Conflicting settings",
            "Two settings contradict each other, or a value that must be unique appears twice. This code"
                    + " also appears if you mix up a relay's relay.toml and a member's raftkms.toml.",
            "If two settings conflict, remove or change one of them. If you passed the wrong"
                    + " file, correct the path after -c. A member usually needs `-c"
                    + " /var/lib/raftkms/raftkms.toml`, and a relay needs its relay.toml."),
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
            "This member needs a signing key for the chain, but has none.",
            "If the chain is configured in raftkms.toml, find the key's table under [providers], and add the"
                    + " chain id to chain_ids. If you added the chain with `raftkms chain add`, run `raftkms chain push`"
                    + " on a member that has the key."),
    CONFIGURATION_AMBIGUOUS_KEY(
            1012,
            ExitCode.CONFIGURATION,
            "Ambiguous key",
            "The chain has several keys, and the configuration does not say which key the validator node uses.",
            "Set `key = \"NAME\"` in the [[validator]] table. For a key file, NAME is the file's path by default."),
    CONFIGURATION_KEY_NOT_SHARED(
            1013,
            ExitCode.CONFIGURATION,
            "Several validator nodes share one key",
            "Two validator nodes would request signatures from the same key. This is safe with raftkms,"
                    + " but it is often a mistake.",
            "If you want two validator nodes to share the key, set `shared_key = true` in the [[chain]] table."
                    + " Otherwise, remove one [[validator]] table."),
    CONFIGURATION_UNKNOWN_MEMBER(
            1014,
            ExitCode.CONFIGURATION,
            "This member is not in the member list",
            "The setting `self` in [cluster] does not match the name of any [[cluster.member]].",
            "Correct `self`, or copy the [[cluster.member]] tables from another member."),
    EVEN_CLUSTER(
            1015,
            ExitCode.CONFIGURATION,
            "Even number of members",
            "An even number of members adds no fault tolerance, and makes it easier to lose the"
                    + " majority. Four members tolerate one failure, the same as three. Two members tolerate no"
                    + " failure.",
            "Use an odd number of members. To use an even number anyway, pass --allow-even to"
                    + " `cluster init`, or set `allow_even = true` in [cluster]."),
    SOCKET_PATH_TOO_LONG(
            1016,
            ExitCode.CONFIGURATION,
            "Path too long for a Unix socket",
            "The operating system limits the path of a Unix socket to about 100 bytes.",
            "Choose a shorter path. For example, set `socket = \"/run/raftkms/admin.sock\"` in" + " [admin]."),
    UNSUPPORTED_PROVIDER(
            1017,
            ExitCode.CONFIGURATION,
            "Key provider not supported",
            "The configuration uses a key provider that this program does not support. The tmkms"
                    + " provider fortanixdsm is never supported. A cloud KMS needs a build of raftkms that includes the cloud module.",
            "If the key is in Fortanix DSM, configure the Fortanix PKCS#11 module under [[providers.pkcs11]]. If you"
                    + " cannot use that module, keep the key in tmkms. If the key is in a cloud KMS, install a"
                    + " release build of raftkms, which includes the cloud module."),
    STATE_HOOK_UNSUPPORTED(
            1018,
            ExitCode.CONFIGURATION,
            "state_hook not supported",
            "raftkms does not run the state_hook command, which gives tmkms its starting height. raftkms takes the height only from its replicated ledger.",
            "Remove state_hook from the file that raftkms reads, but not from a file that tmkms may use again. The takeover of the chain sets the minimum height."),
    HOME_PATH_UNUSABLE(
            1021,
            ExitCode.CONFIGURATION,
            "Unusable path for a home",
            "The path of a member's home contains a comma or the characters `${`. The Raft library gives them a"
                    + " special meaning, and would write the Raft log outside the home.",
            "Use a directory whose path has neither. You can move a home that has never started. If the member has"
                    + " already run from this path, replace the member."),
    GROUP_INVALID(
            1019,
            ExitCode.CONFIGURATION,
            "Invalid member list",
            "This member is missing from the member list or is listed twice, or entries in the list"
                    + " contradict each other.",
            "Copy the [[cluster.member]] tables from another member."),
    CHAIN_NOT_CONFIGURED(
            1020,
            ExitCode.CONFIGURATION,
            "Chain id not in the configuration",
            "The command names a chain that neither the cluster nor the configuration file defines.",
            "Correct --chain-id, or add the chain with `raftkms chain add`."),
    // Files and directories
    FILE_EXISTS(
            1101,
            ExitCode.FILE,
            "File already exists",
            "The command would overwrite an existing file.",
            "Choose a different path, or move the existing file."),
    FILE_MISSING(
            1102, ExitCode.FILE, "File missing", "A file that the command needs does not exist.", "Check the path."),
    FILE_UNREADABLE(
            1103,
            ExitCode.FILE,
            "File unreadable",
            "A file exists but cannot be read.",
            "Check the owner and mode of the file and of its parent directories."),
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
            "If you redirected the output to a file, check whether the disk is full. If the command is read-only,"
                    + " run it again."),
    // Keys
    KEY_MISSING(
            1201,
            ExitCode.KEY,
            "Key file missing",
            "A key file named in the configuration does not exist, or a pushed key file has disappeared.",
            "Correct the path, or create the file. Use `raftkms softsign import` for a consensus key, and"
                    + " `raftkms softsign keygen` for an identity key (the `secret_key` setting). For a whole key from"
                    + " `raftkms chain add`, run `raftkms chain push` on a member that has the key."),
    KEY_PERMISSIONS(
            1202,
            ExitCode.KEY,
            "Key file accessible to other users",
            "Other users of this machine can read the key.",
            "Run `chmod 600` on the file and `chmod 700` on its directory. Check who may have read the key."),
    KEY_DAMAGED(
            1203,
            ExitCode.KEY,
            "Key file damaged",
            "The file does not contain a key in the configured format.",
            "If key_format does not match the file's format, correct key_format. If the file is"
                    + " damaged, import the key again."),
    KEY_TYPE_UNSUPPORTED(
            1204,
            ExitCode.KEY,
            "Key type not supported",
            "raftkms does not support this key type, or does not support it in this file format.",
            "Use a supported key type. See docs/keys.md."),
    KEY_NOT_ENROLLED(
            1205,
            ExitCode.KEY,
            "Key does not match the enrolled key",
            "The key in the file differs from the key that is enrolled for the chain. The member keeps running."
                    + " While another member has more usable keys, this member does not try to become leader.",
            "If the enrolled key is your validator's, put its key file back, and run `raftkms reload`. If you"
                    + " enrolled the wrong key, follow `raftkms status`. To compare"
                    + " public keys, use `raftkms softsign show` and `raftkms state show`."),
    KEY_UNUSABLE(
            1206,
            ExitCode.KEY,
            "Key cannot sign",
            "The key failed its self-test, or one of its signatures did not verify.",
            "Fix the cause shown in the message. If that does not help, import the key again on this"
                    + " member, and run `raftkms reload`."),
    KEY_REUSED(
            1207,
            ExitCode.KEY,
            "Consensus key used as identity key",
            "The setting secret_key points to a consensus key. This setting is meant for a"
                    + " separate key, which identifies the member to a validator node. A consensus key must"
                    + " sign only votes and proposals. `raftkms start` prints a warning and continues.",
            "Create a separate identity key with `raftkms softsign keygen`, and set it as secret_key in"
                    + " [[validator]]."),
    KEY_PASSPHRASE_MISSING(
            1208,
            ExitCode.KEY,
            "No passphrase for the key",
            "The key file is encrypted, and no passphrase was found or entered.",
            "Set passphrase_file in the key's table under [providers], or pass a systemd credential. See"
                    + " docs/keys.md."),
    KEY_PASSPHRASE_WRONG(
            1209,
            ExitCode.KEY,
            "Wrong passphrase",
            "The passphrase does not decrypt the key file.",
            "Check the passphrase. If it is correct, the file is damaged: restore it from its own backup."
                    + " Replace a damaged share with `raftkms softsign empty-share` and `raftkms cluster shares repair`,"
                    + " because each member needs a different share."),
    KEY_DEVICE_FAILED(
            1210,
            ExitCode.KEY,
            "Key device unusable",
            "The device or service that holds the key is unreachable, rejects the request, or holds a"
                    + " different key than the configured one.",
            "Fix the cause shown in the message. See docs/keys.md. A member normally needs the device"
                    + " at its first start. To start without the device, set public_key in the key's table under"
                    + " [providers]."),
    KEYS_APART(
            1211,
            ExitCode.KEY,
            "Chain's key is not on the leader",
            "Nothing is signed on this chain, because the leader cannot use the chain's key. Leadership does not"
                    + " move, because no other member has more keys than the leader.",
            "Give every member the keys of all chains. For a chain from `raftkms chain add`, run `raftkms chain"
                    + " push` on a member that has the key. For a chain in raftkms.toml, copy the key file, and run"
                    + " `raftkms reload`. Never copy a key share."),
    KEY_OTHER_KIND(
            1212,
            ExitCode.KEY,
            "Wrong kind of key file",
            "The file contains a different kind of key than expected. A key file can contain a whole key, a key"
                    + " share, a Horcrux shard or an identity key.",
            "Configure a whole key under [[providers.softsign]], and a key share under"
                    + " [[providers.threshold]]. To convert a file, use `raftkms softsign split`, `import` or"
                    + " `combine`. See docs/threshold-keys.md."),
    SHARES_NOT_COMBINED(
            1213,
            ExitCode.KEY,
            "Key shares cannot be combined",
            "Either there are too few matching shares, or the combined key cannot be written in"
                    + " the requested format. All shares must come from the same split of the key, and"
                    + " belong to the same generation. Nothing was written.",
            "Copy the current share files from enough members to reach the threshold."),
    SHARE_NOT_EXPORTED(
            1214,
            ExitCode.KEY,
            "Horcrux cannot use the share",
            "A shard of Horcrux is one share of an Ed25519 key. Horcrux numbers its cosigners from 1, and needs a"
                    + " threshold above half of their number. Nothing was written.",
            "Export the share file of a member while no refresh or repair runs."),
    // Shares in a running cluster
    KEY_NOT_STORED(
            1230,
            ExitCode.KEY,
            "Key not stored on every member",
            "A member did not store the key or key share that was sent. That member is unreachable, or"
                    + " rejected the key. Other members keep the key if they have already stored it.",
            "Fix the cause shown in the message, and run the command again."),
    KEY_PUSH_NOT_CONFIRMED(
            1231,
            ExitCode.KEY,
            "Key recipients not confirmed",
            "raftkms sends a key only to members that you have confirmed. Nothing was sent.",
            "Run `raftkms cluster cert show` on each receiving member. Check that its fingerprint"
                    + " matches the fingerprint at the prompt, then confirm. For a member that joined with an"
                    + " invitation, compare the host fingerprint. In a script, name each new receiver with --to, and add"
                    + " --yes if the command has that option."),
    SHARES_MIXED(
            1221,
            ExitCode.KEY,
            "Whole key mixed with key shares",
            "The members hold a key both whole and as shares, so the shares do not protect it. This is expected"
                    + " after `raftkms chain set --threshold` or `--whole`, until you delete the old form.",
            "Run the `raftkms key delete` command that the warning shows. If a member has only the whole key, give"
                    + " it a key share first. See docs/threshold-keys.md."),
    SHARE_UNFIT(
            1222,
            ExitCode.KEY,
            "Key share does not match",
            "A member's key share cannot sign together with the other shares, so it is not used."
                    + " The share belongs to an older generation, comes from a separate split of the key,"
                    + " or is a copy of another member's share.",
            "Run `raftkms cluster shares repair NAME`, where NAME is the member with the wrong share. Run the"
                    + " command on as many other members as are needed to sign: two for a 2-of-3 key."),
    SHARES_NOT_RENEWED(
            1223,
            ExitCode.KEY,
            "Resharing not finished",
            "A refresh, repair or resharing did not start or did not finish. The previous shares can still sign.",
            "Fix the cause shown in the message, and run the command again."),
    SHARE_OF_REMOVED_MEMBER(
            1227,
            ExitCode.KEY,
            "Share of a removed member is still valid",
            "A member was removed, but its key share stays valid until the other members refresh their shares. They"
                    + " refresh automatically when all of them are running and can write their share files. An"
                    + " automatic refresh also needs more matching shares than the threshold, for example three"
                    + " shares for a threshold of 2.",
            "Follow the advice in `raftkms status`. Until the warning is gone, protect the"
                    + " removed member's disk."),
    SHARE_UNSAVED(
            1228,
            ExitCode.KEY,
            "Key share is only in memory",
            "A share file was deleted or replaced while the member was running. If the file was deleted, the member"
                    + " writes it again from memory. If the file was replaced, the share stays only in memory,"
                    + " because the member never overwrites the new file.",
            "Do not restart the member while the status shows this warning. If the share file is missing, make its"
                    + " directory writable, so that the member can save the share again. If the file was replaced by"
                    + " mistake, move the new file elsewhere. If you replaced the file on purpose, run `raftkms reload`."),
    SHARES_TOO_FEW(
            1224,
            ExitCode.KEY,
            "Too few shares would be left",
            "The change would leave too few key shares. With fewer shares than the threshold, the key cannot sign."
                    + " With exactly as many shares as the threshold, signing stops if any holder fails.",
            "First start the members that are down, or give another member a share with `raftkms cluster shares repair NAME`. To continue without a spare share, add `--allow-no-spare`, but only if the"
                    + " remaining shares are enough to sign. If you then lose one share, you lose the key."),
    SHARE_LOWERING(
            1225,
            ExitCode.KEY,
            "Lowered mark not accepted",
            "The leader has lowered the high-water mark, so that earlier positions can be signed again. Members with"
                    + " key shares refuse to sign those positions again until you accept the lower mark.",
            "If you lowered the mark yourself, run `raftkms cluster shares accept-lowering` on every member. If you"
                    + " did not lower the mark, the leader is compromised: stop all members."),
    THRESHOLD_WRONG(
            1226,
            ExitCode.KEY,
            "Wrong threshold",
            "The threshold that you specified is not the threshold with which the key was split. A Horcrux shard"
                    + " file does not record the threshold. To check the threshold, raftkms uses Horcrux's"
                    + " config.yaml or the members' shares.",
            "Keep Horcrux running. Look up the threshold in Horcrux's config.yaml, and use that number for raftkms."
                    + " If you already imported the shards, follow the advice in the status."),
    SECOND_SHARE_FILE(
            1229,
            ExitCode.KEY,
            "Two share files for the same key",
            "The configuration lists two share files for the same key. The member still starts, but uses only the"
                    + " first file. The second file is never refreshed, so it becomes outdated.",
            "Use a single `[[providers.threshold]]` table for all chains that use this key. Move the second share"
                    + " file elsewhere, and reload. Shred the second file when the status shows that the shares"
                    + " match."),
    // TLS between members
    TLS_MISSING(
            1301,
            ExitCode.TLS,
            "TLS file missing",
            "A file configured in [tls] does not exist or cannot be read.",
            "Check the path, and the file's owner and mode. If the file is lost, create tls/ with mode 0700,"
                    + " and copy ca.pem there from another member. Then renew the certificate, which also creates a new"
                    + " TLS key: see members.md#renew-the-certificates. For a relay, see members.md#replace-a-relay. A"
                    + " single member has no CA, so see recover.md#a-single-member."),
    TLS_INVALID(
            1302,
            ExitCode.TLS,
            "TLS file unusable",
            "A file configured in [tls] is not valid PEM, or the files do not belong together."
                    + " The certificate must be issued by the cluster's CA, and must match the TLS key."
                    + " Each line of tls/revoked.txt can have only one serial number, and a comment after #.",
            "If the message names a line of revoked.txt, correct only that line. If ca.pem is damaged or belongs to"
                    + " another cluster, copy it from another member. Then renew the"
                    + " certificate, which also creates a new TLS key: see members.md#renew-the-certificates. For a relay,"
                    + " see members.md#replace-a-relay. A single member has no CA, so see recover.md#a-single-member."),
    TLS_EXPIRED(
            1303,
            ExitCode.TLS,
            "Certificate expired",
            "The certificate has expired.",
            "Check this host's clock first. If the clock is correct, renew the certificate. See" + " docs/members.md."),
    TLS_NOT_YET_VALID(
            1304,
            ExitCode.TLS,
            "Certificate not valid yet",
            "The certificate's validity period has not started.",
            "Check this host's clock (NTP). At startup, a member waits until the certificate becomes valid."),
    TLS_MISMATCH(
            1305,
            ExitCode.TLS,
            "Certificate does not match this member",
            "The certificate is valid, but was issued for a different member, cluster or host.",
            "Never use another member's certificate. If the message gives no other instruction, renew this"
                    + " member's certificate: see members.md#renew-the-certificates."),
    RELAY_NOT_ADMITTED(
            1650,
            ExitCode.TLS,
            "Relay not admitted",
            "A member refused a connection from a relay. The relay identifies itself with a name and a key that it"
                    + " created. You must admit this name and key before the relay can connect.",
            "Make sure that the relay is yours. On the relay's host, run `raftkms config check`, and pass the path"
                    + " of relay.toml with -c. The output contains a `raftkms cluster relay admit` command. Run that"
                    + " command on a member."),
    RELAY_CA_NOT_FOUND(
            1651,
            ExitCode.TLS,
            "Cannot reach or verify a member",
            "Each listed member was unreachable, or did not present a CA certificate with the fingerprint that you"
                    + " specified. Nothing was written.",
            "If the members are unreachable, make sure that the firewall lets this host reach their peer ports. If"
                    + " the fingerprint does not match, run `raftkms cluster relay invite` on a member. Then use the"
                    + " new invitation on this host."),
    TLS_REVOKED(
            1701,
            ExitCode.TLS,
            "Certificate revoked",
            "The certificate's serial number is listed in tls/revoked.txt, its member has used a newer"
                    + " certificate, or its member was removed.",
            "Renew the certificate, starting with `raftkms cluster cert request` on the member. A removed"
                    + " member cannot return: see members.md#add-a-member. Remove the serial number from tls/revoked.txt"
                    + " only if it was added by mistake."),
    CERTIFICATE_REQUEST_UNUSABLE(
            1702,
            ExitCode.TLS,
            "Certificate request refused",
            "The request is damaged, is for a different member or cluster, or has an invalid signature.",
            "Create a new request on the member with `raftkms cluster cert request`. Then run `raftkms cluster cert renew`, and set --member to that member's name."),
    CA_UNUSABLE(
            1703,
            ExitCode.TLS,
            "CA directory unusable",
            "The files ca.pem and ca.key are missing, cannot be read or do not match. This code"
                    + " also appears if the CA certificate has expired or is not valid yet.",
            "Use the cluster's current CA directory, which `raftkms cluster init`, `raftkms cluster recover` or"
                    + " `raftkms cluster cert new-ca` has created. If that directory is lost, see"
                    + " members.md#replace-a-lost-ca."),
    CERTIFICATE_ENDS_SOON(
            1704,
            ExitCode.TLS,
            "Certificate expires soon",
            "The certificate of a member, of a relay or of the CA expires within 30 days, or has expired. After"
                    + " expiry, existing connections stay open, but new connections and the health check fail.",
            "Renew the certificate, starting with `raftkms cluster cert request` on the member. To"
                    + " replace the CA, run `raftkms cluster cert new-ca`."),
    CA_CHANGE_REFUSED(
            1705,
            ExitCode.TLS,
            "Not ready for the new CA",
            "The certificate comes from a different CA, and installing it could cut off a member or relay. Nothing"
                    + " was installed.",
            "Run `raftkms cluster cert trust` on each of these hosts. If a relay has a certificate from the old CA,"
                    + " renew that certificate instead. Then repeat this renewal."),
    INVITATION_UNUSABLE(
            1710,
            ExitCode.TLS,
            "Invitation unusable",
            "The input of `raftkms join` is empty, incomplete or damaged, or a member refuses its certificate. Nothing was written.",
            "Run `raftkms cluster invite` again, or `raftkms cluster relay invite` for a relay. Pass the whole output to `raftkms join`."),
    NEEDS_RESTART(
            1711,
            ExitCode.CONFIGURATION,
            "Change needs a restart",
            "This setting keeps its old value until the member restarts. The reload applied all other changes.",
            "Restart this member. Restart only one member at a time."),
    RELOAD_REFUSED(
            1712,
            ExitCode.CONFIGURATION,
            "Reload refused",
            "The new files contain errors, which are shown with this message. The member keeps its"
                    + " previous configuration.",
            "Fix the errors and reload again. To list configuration errors, run `raftkms config check`."),
    RELOAD_NOT_NOW(
            1713,
            ExitCode.WRONG_PLACE,
            "Cannot reload now",
            "The member is starting or stopping, or another reload is in progress.",
            "Run the command again."),
    RELAY_NEEDS_RESTART(
            1714,
            ExitCode.WRONG_PLACE,
            "This relay can only be restarted",
            "The relay cannot hand over to a new process. Its container, unit or"
                    + " service manager is not known to follow a new process. Nothing has changed.",
            "Restart the relay: `systemctl restart raftkms-relay`, or replace its container. Its nodes get no"
                    + " signatures during the restart. If you have copied the unit, copy the current unit first."),
    RELAY_UPDATE_FAILED(
            1715,
            ExitCode.WRONG_PLACE,
            "The relay was not updated",
            "The new process did not start, or did not reach the members and nodes that the running relay reaches."
                    + " The running relay keeps serving.",
            "Fix the cause, and run the command again. The relay's log also has the lines of the new process. Do not"
                    + " restart the relay before that, because it may not start again."),
    // Processes and ports
    PORT_IN_USE(
            1401,
            ExitCode.ENVIRONMENT,
            "Port in use",
            "Another process is listening on a port that this member needs.",
            "Find the process with `sudo ss -ltnp` and stop it, or change the port in the configuration."),
    DATA_DIRECTORY_IN_USE(
            1402,
            ExitCode.ENVIRONMENT,
            "Data directory in use",
            "This member is already running, and its process has locked the data directory.",
            "Stop the other process first. Never copy the directory to start a second instance."),
    DATA_DIRECTORY_UNUSABLE(
            1404,
            ExitCode.ENVIRONMENT,
            "Data directory unusable",
            "The data directory is missing, is not a directory, or cannot be locked.",
            "Check that the file system is mounted and writable, and check the directory's path, owner and mode."),
    ADDRESS_UNUSABLE(
            1405,
            ExitCode.ENVIRONMENT,
            "Address cannot be bound",
            "The listen address does not belong to this host, or this user is not allowed to use the port.",
            "Set `bind` in [cluster] or `listen` in [http] to an address of this host, and use a port above 1023."),
    VOLUME_MISSING(
            1406,
            ExitCode.ENVIRONMENT,
            "Home or data missing",
            "The member's home, its data directory or the directory of a key file is missing, is empty, or is a"
                    + " link whose target does not exist."
                    + " `raftkms start` creates none of them, because a member that lost its data must not rejoin with"
                    + " empty state.",
            "If the member's own volume is not mounted, mount it. A service then starts by itself, so never mount a"
                    + " backup or a snapshot, and stop the service before you move files there. If the path is wrong, correct"
                    + " it. If the data is lost, stop the service and replace the member: see"
                    + " docs/members.md#replace-a-member, or docs/recover.md#a-single-member if there is no other"
                    + " member. If this host never had a member, see docs/start.md."),
    SOCKET_IN_USE(
            1403,
            ExitCode.ENVIRONMENT,
            "Admin socket cannot be opened",
            "The Unix socket for admin commands could not be created.",
            "Check the owner and mode of the socket's directory, and make sure that no other member uses"
                    + " the same path."),
    // Commands to a running cluster
    MEMBER_NOT_RUNNING(
            1501,
            ExitCode.WRONG_PLACE,
            "Member not running",
            "No process is listening on the configured admin socket.",
            "Start the member with `systemctl start raftkms` or `raftkms start`. If it is already"
                    + " running, run the command as the member's user."),
    NOT_THE_LEADER(
            1502,
            ExitCode.WRONG_PLACE,
            "This member is not the leader",
            "Commands that lower a high-water mark or unseal a key must run on the leader's host.",
            "Run the printed command on the leader's host."),
    MEMBER_TOO_OLD(
            1503,
            ExitCode.WRONG_PLACE,
            "Member runs an older release",
            "The member does not support this command, or is older than " + UpgradeFloor.VERSION
                    + ". Nothing was changed.",
            "Upgrade and restart every member, then run the command again. A running cluster upgrades only from "
                    + UpgradeFloor.VERSION + " or newer: see docs/maintain.md#upgrade."),
    NO_LEADER(
            3201,
            ExitCode.NO_LEADER,
            "No leader",
            "The cluster had no leader within the time limit.",
            "Start the missing members, and make sure that a majority of members can reach each other."
                    + " Then run the command again."),
    OUTCOME_UNKNOWN(
            3202,
            ExitCode.NO_LEADER,
            "Outcome unknown",
            "The connection or the leader was lost before the command was confirmed. The command may or"
                    + " may not have taken effect.",
            "Run the same command again. It is safe to repeat with the same values."),
    TRANSFER_FAILED(
            3203,
            ExitCode.NO_LEADER,
            "Leadership transfer failed",
            "The transfer did not complete in time. The leader has not changed.",
            "Check the members with `raftkms status`, then try again."),
    // Membership and planned work
    GROUP_CONFLICT(
            3401,
            ExitCode.NO_LEADER,
            "Conflicting membership change",
            "Another membership change is in progress, or the membership has changed since the command started. You"
                    + " can add or remove only one member at a time.",
            "Check `raftkms cluster status`, then run the command again if it is still needed."),
    GROUP_NO_ANSWER(
            3402,
            ExitCode.NO_LEADER,
            "Member unreachable",
            "A member that is needed for the change is unreachable, or did not catch up with the leader."
                    + " This can be the new member or an existing member. No member was added.",
            "Start the unreachable member, and wait a few seconds. Check that the members can reach each other's"
                    + " addresses and ports. Then run the same command again."),
    GROUP_CHANGE_FAILED(
            2701,
            ExitCode.REFUSED,
            "Invalid membership change",
            "The new member's name or address is already in use, or the member to replace is not in the cluster.",
            "Check the names and addresses with `raftkms cluster status`."),
    GROUP_QUORUM(
            2702,
            ExitCode.REFUSED,
            "Too few voters up to date",
            "After the change, too few voters would be up to date. Signing would stop immediately or at the next"
                    + " failure.",
            "Start the listed members, and wait until `raftkms cluster status` shows 0 in their" + " `BEHIND` column."),
    GROUP_LEADER_STAYS(
            2703,
            ExitCode.REFUSED,
            "Cannot remove the leader",
            "The member that you want to remove is the current leader.",
            "Run `raftkms cluster transfer`, then run this command again."),
    SUCCESSOR_LACKS_KEYS(
            2704,
            ExitCode.REFUSED,
            "New member cannot sign yet",
            "The new member has joined, but cannot sign with every enrolled key yet. The member that you are"
                    + " replacing stays in the cluster until the new member can sign.",
            "Run `raftkms status`, which says how the new member gets the missing keys. For a chain in"
                    + " raftkms.toml, add its tables and its key on the new member, and run `raftkms reload` there. Then"
                    + " repeat the command that failed."),
    DRAIN_REFUSED(
            2705,
            ExitCode.REFUSED,
            "Cannot drain this member",
            "No other member can take over as leader. The new leader must be an up-to-date voter that can sign with"
                    + " every enrolled key. A drained member cannot take over.",
            "Check the other members with `raftkms status`. Fix one of them first, or end its drain with"
                    + " `raftkms cluster undrain`."),
    GROUP_TOO_SMALL(
            2707,
            ExitCode.REFUSED,
            "Too few voters",
            "The change was refused, because the cluster would have fewer than three voters. With only one or two"
                    + " voters, a single failure stops signing. You also get this error if every remaining voter"
                    + " would be a witness.",
            "To move from one member to three, see docs/replace-tmkms.md. To replace one of three members, use"
                    + " `raftkms cluster replace`. If you want only one member, create a new one-member cluster."
                    + " Seal the keys in the old cluster with `raftkms state export"
                    + " --chain-id CHAIN_ID --final`, then move the keys to"
                    + " the new cluster."),
    JOINER_TOO_OLD(
            2708,
            ExitCode.REFUSED,
            "New member's version is too old",
            "The new member runs a version of raftkms that cannot read some entries in the cluster's"
                    + " log. The member would exit when it receives such an entry.",
            "Upgrade the new member to the version that the other members run. Start the new member, and"
                    + " run the same command again."),
    WITNESS_REFUSED(
            2712,
            ExitCode.REFUSED,
            "Command not allowed on a witness",
            "A witness holds no key and is trusted less than other members. On a witness, you cannot run commands"
                    + " that allow a key to sign, that export a signature, or that add a member.",
            "Run the command on a member that holds the key."),
    MEMBER_REMOVED(
            2706,
            ExitCode.UNSAFE,
            "This member was removed",
            "The cluster removed this member and continues without it. Its member id cannot be used again.",
            "If the removal was intended, never start the member again, and shred its home directory. To run a"
                    + " member on this host again, invite it under a new name with `raftkms cluster invite`, and add"
                    + " it with `raftkms cluster add`. See docs/members.md."),
    NO_CLUSTER_TABLE(
            1622,
            ExitCode.CONFIGURATION,
            "No cluster configured",
            "This member runs alone: its configuration has no [cluster] table. You cannot add a member, because"
                    + " `raftkms init` did not store the CA key. Without the CA key, a new member cannot get a"
                    + " certificate.",
            "To move from one member to three, see docs/replace-tmkms.md."),
    EXPORT_NOT_WRITTEN(
            1605,
            ExitCode.FILE,
            "Export not written",
            "The export file could not be written.",
            "Set --out to a new file in a writable directory, and run the command again."),
    EXPORT_NO_SIGNATURE(
            1606,
            ExitCode.KEY,
            "Key did not sign the export",
            "The leader could not recreate the key's last signature. The export must contain this signature, because"
                    + " the node may repeat its last request after you switch signers.",
            "Run `raftkms status`, and fix any problem with the leader's key. If you"
                    + " cannot fix the problem, transfer leadership to another member. Then run the failed"
                    + " command again."),
    EXPORT_NOT_SIGNED(
            1607,
            ExitCode.TLS,
            "Bundle not signed",
            "The member could not sign the bundle with its TLS key.",
            "Check the files configured in [tls], then run the same command again."),
    // State of a member, refused for safety
    IDENTITY_MISSING(
            2010,
            ExitCode.STATE,
            "Member identity missing",
            "data/identity.json does not exist. `raftkms start` never creates this file, because a"
                    + " member that lost its data must not rejoin with empty state.",
            "If data/ is on a volume that is not mounted, mount the volume. If the data is lost, replace"
                    + " the member. If the cluster has only one member, see"
                    + " docs/recover.md#a-single-member. Use `raftkms init` only on a home directory where"
                    + " raftkms has never run, such as a tmkms home."),
    IDENTITY_DAMAGED(
            2001,
            ExitCode.STATE,
            "Identity damaged",
            "data/identity.json is damaged or was modified.",
            "Replace the member. Do not repair the file by hand."),
    IDENTITY_MISMATCH(
            2101,
            ExitCode.FOREIGN,
            "Cluster or member does not match",
            "The data directory, the configuration and the certificate do not all belong to the"
                    + " same cluster and member.",
            "Make sure that the configuration file, data/ and tls/ all belong to this member."
                    + " Never give one member's data to another member."),
    RAFT_DATA_FOREIGN(
            2102,
            ExitCode.FOREIGN,
            "Raft data of a different cluster or member",
            "The Raft directory does not belong to the cluster and member named in data/identity.json.",
            "Mount the volume that holds this member's own data. Never restore a member from a copy, and never"
                    + " give one member's data to another member."),
    RUN_RECORD_MISSING(
            2011,
            ExitCode.STATE,
            "Run record missing",
            "data/run.json is missing, but other data of this member exists. Files were deleted, or the"
                    + " directory was only partly copied.",
            "Replace the member. Never restore a member from a copy."),
    RUN_RECORD_DAMAGED(
            2002,
            ExitCode.STATE,
            "Run record damaged",
            "data/run.json is damaged or was modified.",
            "Replace the member. Do not repair the file by hand."),
    WATERMARK_MISSING(
            2015,
            ExitCode.STATE,
            "Watermark file missing",
            "The file data/watermark is missing, or lacks the mark of a key. The data directory is incomplete: files"
                    + " were deleted, or the directory was only partly copied.",
            "Replace the member. Never restore a member from a copy."),
    WATERMARK_DAMAGED(
            2003,
            ExitCode.STATE,
            "Watermark file damaged",
            "The file data/watermark stores two copies of each high-water mark. Both copies of a mark are damaged,"
                    + " the file's header is damaged, or the file is truncated.",
            "Replace the member. Do not repair the file by hand."),
    WATERMARK_REGRESSION(
            2004,
            ExitCode.STATE,
            "Cluster log is older than this member's state",
            "The cluster's log conflicts with the entries that this member has already applied. Either this member's"
                    + " Raft data was reset or swapped, or the other members were restored to an older state.",
            "Do not start this member again. If only this member's data was changed, replace the member. If the"
                    + " other members were restored from old copies, stop them, because their state is outdated."),
    WATERMARK_AHEAD(
            2016,
            ExitCode.STATE,
            "Watermark file ahead of the log",
            "The file data/watermark contains newer high-water marks than the member's Raft log."
                    + " This means that the Raft data comes from an older copy.",
            "Replace the member. Never restore a member from a copy."),
    PEERS_FILE_MISSING(
            2601,
            ExitCode.STATE,
            "Peer record missing",
            "data/peers.json is missing, but other data of this member exists. Files were deleted, or"
                    + " the directory was only partly copied.",
            "Replace the member. Never restore a member from a copy."),
    PEERS_FILE_DAMAGED(
            2602,
            ExitCode.STATE,
            "Peer record damaged",
            "data/peers.json is damaged or was modified.",
            "Replace the member. Do not repair the file by hand."),
    HELLO_NOT_A_MEMBER(
            2603,
            ExitCode.FOREIGN,
            "Member of a different cluster",
            "This member contacted a running member that belongs to a different cluster.",
            "Make sure that this member's data/, tls/ and raftkms.toml all belong to the intended cluster."),
    HELLO_BEGUN_ANEW(
            2604,
            ExitCode.STATE,
            "Member data lost or recreated",
            "Another member remembers that this member used to have a different data directory."
                    + " Either the disk or volume was lost, or a second machine uses the same identity.",
            "Mount the volume that holds the member's data. If that volume was already mounted, or if the data is"
                    + " lost, replace the member. Never restart a member with an empty data directory."),
    HELLO_STATE_OLD(
            2605,
            ExitCode.STATE,
            "Acknowledged Raft data missing",
            "This member's Raft directory lacks entries or terms that the member had already"
                    + " acknowledged. The directory was replaced with an older copy, or the end of the log was"
                    + " lost.",
            "If the newer data directory still exists, start the member with it. Otherwise, replace the"
                    + " member. Never restore a member from a copy."),
    HELLO_START_SUPERSEDED(
            2606,
            ExitCode.UNSAFE,
            "Member was started from another copy",
            "This member's data directory was copied, and both the original and the copy have been used. The"
                    + " directory holds a counter that increases at every start. Another member saw the counter"
                    + " repeat a value or go backward.",
            "Stop the copy permanently, and keep only the original. If you are not sure which directory"
                    + " is the original, replace the member."),
    HELLO_RUNS_TWICE(
            2607,
            ExitCode.UNSAFE,
            "Member already running",
            "You started a second instance of this member. After 30 seconds, the first instance was still responding"
                    + " at the member's address.",
            "Stop one of the two instances. Use a data directory on one machine only, and never start a copy of it."),
    RAFT_LOG_TORN(
            2012,
            ExitCode.STATE,
            "Raft log incomplete",
            "The last record of the log is incomplete, and the member may have acknowledged it. After a power loss, a"
                    + " member drops a record by itself only if a whole sector of it is missing and nothing shows"
                    + " that it was acknowledged.",
            "Replace the member. Do not repair the file by hand."),
    VOTE_FILE_DAMAGED(
            2013,
            ExitCode.STATE,
            "Raft vote file damaged",
            "The file that stores the term and the Raft vote is missing or damaged.",
            "Replace the member. Do not repair the file by hand."),
    VOTE_FILE_OLD(
            2014,
            ExitCode.STATE,
            "Raft vote file outdated",
            "The file that stores the Raft vote is older than the log. This member could cast two Raft"
                    + " votes in the same term.",
            "Replace the member. Never restore a member from a copy."),
    RAFT_GROUP_FILE_DAMAGED(
            2017,
            ExitCode.STATE,
            "Raft membership file damaged",
            "The file that lists the members of the Raft group is damaged.",
            "Replace the member. Do not repair the file by hand."),
    RAFT_LOG_DAMAGED(
            2005,
            ExitCode.STATE,
            "Raft log damaged",
            "The Raft log is damaged or was modified.",
            "Replace the member. Do not repair the file by hand."),
    RAFT_LOG_LOST(
            2006,
            ExitCode.STATE,
            "Raft log lost or outdated",
            "The Raft log is missing, or lacks entries that this member has already applied. The"
                    + " directory was emptied or restored from a copy.",
            "Replace the member. Never restore a member from a copy."),
    SNAPSHOT_DAMAGED(
            2007,
            ExitCode.STATE,
            "Snapshot damaged",
            "The snapshot has an invalid checksum or format, or does not belong to this log.",
            "Replace the member. Do not repair the file by hand."),
    FORMAT_VERSION_UNKNOWN(
            2008,
            ExitCode.STATE,
            "Unknown file format version",
            "A file in the data directory is intact, but this version of raftkms does not support its format.",
            "Install the version of raftkms that wrote the file, or a newer version. Then start the member again."),
    // Commands, refused for safety
    ENROLMENT_REFUSED(
            2201,
            ExitCode.REFUSED,
            "Enrollment refused",
            "The key is sealed, or is already enrolled on this chain with different values. This"
                    + " code also appears if the values that you gave are not valid for the key. Nothing"
                    + " was changed.",
            "Check `raftkms state show`. If the key is already enrolled, you usually need to do nothing. If"
                    + " another signer has used the key since the enrollment, stop that signer, and see"
                    + " troubleshoot.md#raise-the-mark. For a sealed key, follow `raftkms status`."),
    IMPORT_REFUSED(
            2202,
            ExitCode.REFUSED,
            "State file refused",
            "The file may be outdated: for example, the key's high-water mark has already reached the position in"
                    + " the file. The file is also refused if its sign bytes are invalid, or conflict with what this"
                    + " cluster reserved at the same position. A sealed key, a key that is not enrolled, or an"
                    + " upgrade that is not finalized can also cause this error.",
            "Fix the cause shown in the message. To see the contents of a state file, run `raftkms state import"
                    + " --chain-id CHAIN_ID --dry-run`."),
    IMPORT_HEIGHT_ZERO(
            2203,
            ExitCode.REFUSED,
            "State file at height 0",
            "The file records no signature, so it cannot protect against double signing. A node's own"
                    + " state file can stay at height 0 while the node uses a remote signer. tmkms also creates a"
                    + " file at height 0 if it starts without a state file.",
            "Find the state file of the signer that used the key last. If that file is lost, or the key has never signed, run"
                    + " `raftkms chain take-over CHAIN_ID` on a terminal."),
    IMPORT_FOREIGN(
            2209,
            ExitCode.REFUSED,
            "State file of a different key or chain",
            "The signature in the file does not match this key, this chain, or the position that the file records."
                    + " State files of all validators have the same name, so they are easy to mix up. Nothing was"
                    + " changed.",
            "Find the latest state file for this key and chain. If that file is lost, run `raftkms chain take-over CHAIN_ID`"
                    + " on a terminal."),
    STATE_FILE_DAMAGED(
            2205,
            ExitCode.REFUSED,
            "State file damaged",
            "The file is not a CometBFT, tmkms or Horcrux state file, or its contents are inconsistent.",
            "Stop the old signer, and copy its state file again. Do not edit the file or use an older"
                    + " copy. If no intact file exists, run `raftkms chain take-over CHAIN_ID` on a terminal."),
    NOT_CONFIRMED(
            2206,
            ExitCode.REFUSED,
            "Old signer not confirmed as stopped",
            "You must confirm that the old signer is permanently stopped.",
            "Stop the old signer permanently. If the node will be restarted, stop the node before its signer."
                    + " Then confirm at the prompt, or add --old-signer-stopped."),
    HOME_OF_A_MEMBER(
            2207,
            ExitCode.REFUSED,
            "Home directory belongs to a cluster member",
            "You cannot run `raftkms init` on this directory, because the command would give the member a new"
                    + " identity. A new identity would hide any loss of the member's data. The cluster would also"
                    + " reject that identity.",
            "If the member lost its data, replace the member with `raftkms cluster replace`. To"
                    + " set up a separate signer, choose a new home directory."),
    ENROLMENT_ELSEWHERE(
            2208,
            ExitCode.REFUSED,
            "Key has signed before",
            "The high-water mark that you gave may be too low, so the key could sign some heights a second time. You"
                    + " can get this error after `raftkms cluster recover`, after an unfinished growth, or after"
                    + " this member lost its data/ directory. Nothing was enrolled.",
            "Run the command shown in the message. The message may show a height from signed.json, the member's"
                    + " record of how far the key may have signed. Never set --height below that height. The"
                    + " recorded height can be up to 100 blocks above the key's last signature. If the command needs"
                    + " a file that is lost, see docs/recover.md#without-a-bundle."),
    RECOVERY_SOURCE_UNUSABLE(
            2551,
            ExitCode.REFUSED,
            "Recovery source unusable",
            "A source that you passed to `raftkms cluster recover` cannot be used. Each source must be a"
                    + " bundle, or a member's data directory with an intact identity.json.",
            "Use another copy of the bundle or data directory. If there is no other copy, recover from your"
                    + " remaining sources, without --margin. The keys then sign only after RPC has shown each chain's"
                    + " height."),
    RECOVERY_SOURCE_FOREIGN(
            2552,
            ExitCode.FOREIGN,
            "Recovery sources from different clusters",
            "The recovery sources belong to more than one cluster.",
            "Omit the sources that do not belong to the lost cluster."),
    RECOVERY_SOURCE_DAMAGED(
            2553,
            ExitCode.STATE,
            "Recovery source damaged",
            "Part of an old member's data cannot be read. The record of the key's latest"
                    + " signatures may be in the unreadable part.",
            "Use an intact copy if you have one. If you have none, run the command again with --accept-damage,"
                    + " and without --margin. The keys then sign only after RPC has shown each chain's height."),
    RECOVERY_MEMBER_ANSWERS(
            2554,
            ExitCode.UNSAFE,
            "Old member is still running",
            "A member of the lost cluster is still running, or another program is listening on its port."
                    + " Two clusters with the same key can double-sign.",
            "Stop the old member, and fence it: see recover.md#1-fence-the-old-members. A machine that is only"
                    + " powered off or unreachable is not fenced. If the old cluster only lacks a leader, restart its"
                    + " members instead of recovering it."),
    RECOVERY_NOT_FENCED(
            2555,
            ExitCode.REFUSED,
            "Old member not accounted for",
            "You must state how each member of the lost cluster was fenced, that is, made permanently unable to"
                    + " sign. A machine that is only powered off or unreachable is not fenced.",
            "Add `--fenced NAME=TEXT` for each listed member, where TEXT says how you destroyed the member or made"
                    + " it permanently unable to sign. You can also run the command in a terminal and answer the"
                    + " prompts."),
    RECOVERY_FLOOR_OVERFLOW(
            2556,
            ExitCode.REFUSED,
            "Recovered mark exceeds the maximum height",
            "Recovery adds --margin to the highest mark in your sources. The sum exceeds the largest possible block"
                    + " height.",
            "Check the recovery source shown in the message. It contains a height that no real chain reaches."),
    RECOVERY_NOTHING_FOUND(
            2557,
            ExitCode.REFUSED,
            "No key in any source",
            "The bundles and data directories that you passed list no enrolled key, so there is nothing to recover.",
            "If you have another data directory or bundle from the lost cluster, recover from"
                    + " that one. Otherwise, see docs/recover.md#without-a-bundle."),
    RECOVERY_FILE_REFUSED(
            2558,
            ExitCode.REFUSED,
            "Recovery file refused",
            "The file was modified, or was not written by `raftkms cluster recover`.",
            "Copy recovery.json again from the output directory of `raftkms cluster recover`. Do not edit the"
                    + " file."),
    RECOVERY_OTHER_CLUSTER(
            2559,
            ExitCode.FOREIGN,
            "Recovery file is for a different cluster",
            "Each run of `raftkms cluster recover` creates a new cluster and a recovery file. The file is valid only"
                    + " for that cluster.",
            "Run the command on a member of the cluster named in the file."),
    RECOVERY_REFUSED(
            2560,
            ExitCode.REFUSED,
            "Recovery refused by the ledger",
            "A key is already enrolled in this cluster with values that differ from the recovery file."
                    + " Nothing was changed.",
            "If this cluster already signs with the key, no action is needed. If the key was enrolled with a mark"
                    + " that is too low, run `raftkms state raise"
                    + " --chain-id CHAIN_ID`. Never create a second cluster while this cluster"
                    + " can still run."),
    RECOVERY_MARGIN_SMALL(
            2561,
            ExitCode.REFUSED,
            "Recovery margin too small",
            "The new cluster must skip all blocks up to the chain's current height. The lost cluster, or a cluster"
                    + " from an earlier recovery, may already have signed them. Your --margin probably skips too few"
                    + " blocks. The margin is counted from the highest recovered mark.",
            "Omit --margin, or use at least the margin shown."
                    + " If the message shows a wrong height for the chain, pass the current"
                    + " height with --chain-height. You can instead pass the address of a synced node with --rpc."),
    RECOVERY_SEALS_UNKNOWN(
            2562,
            ExitCode.REFUSED,
            "Keys may have been sealed after the bundle was exported",
            "You are recovering only from bundles. A bundle cannot show whether a key was later"
                    + " moved to another signer. A key that was moved must stay sealed in the new cluster.",
            "Check which keys you have moved out of the cluster since you exported the newest bundle. `raftkms"
                    + " chain remove` and `raftkms state export --chain-id CHAIN_ID --final` move"
                    + " keys out. For each moved key, add --sealed-since CHAIN-ID. If no key was moved, add --sealed-since"
                    + " none. If you are not sure, add --chain-id, --rpc and --watch-blocks to check whether the key is"
                    + " still signing on that chain."),
    RAISE_REFUSED(
            2501,
            ExitCode.REFUSED,
            "Cannot raise the mark",
            "The high-water mark is already at or above this position, or the key is sealed or not enrolled.",
            "Check the key and its mark with `raftkms state show`."),
    LOWER_REFUSED(
            2502,
            ExitCode.REFUSED,
            "Cannot lower the mark",
            "The high-water mark can be lowered only while the key is paused. The command also fails if the new mark"
                    + " is too far back. The cluster must know every signature above the new mark, and it remembers"
                    + " only the last 32.",
            "Follow the instructions in the message. If you can, wait until the chain has passed the mark"
                    + " instead."),
    PAUSE_REFUSED(
            2503,
            ExitCode.REFUSED,
            "Nothing to pause or resume",
            "No enrolled key matches the command.",
            "List the enrolled keys and their chains with `raftkms state show`."),
    LOWER_NOT_CONFIRMED(
            2504,
            ExitCode.REFUSED,
            "Lowering not confirmed",
            "Lowering the high-water mark below a signature lets the key sign those heights twice. The old"
                    + " votes stay valid under the chain id, even after a rollback or a restart of the chain, and anyone"
                    + " who has them can have the validator slashed.",
            "Read troubleshoot.md#lower-the-mark first, and wait for the chain to pass the mark if you can. To"
                    + " lower the mark all the same, run the command in a terminal and confirm at the prompt."),
    EXPORT_NOT_FINAL(
            2505,
            ExitCode.REFUSED,
            "Key must be sealed for export",
            "This cluster can still sign with the key. If you gave the exported file to another signer, that signer"
                    + " and this cluster could double-sign.",
            "To move the key to another signer, add --final, which seals the key in this cluster. For a backup, use"
                    + " `--format bundle`. A bundle is safe to export without sealing, because no signer accepts it"
                    + " as a state file."),
    EXPORT_REFUSED(
            2506,
            ExitCode.REFUSED,
            "Export refused",
            "The key is not enrolled, was unsealed during the export, or has a higher position in the state file of tmkms.",
            "Check the enrolled keys with `raftkms state show`. If the state file of tmkms has the higher"
                    + " position, keep that file."),
    EXPORT_NOT_CONFIRMED(
            2507,
            ExitCode.REFUSED,
            "Sealing not confirmed",
            "Sealing stops the key from signing in this cluster, so the command needs your confirmation.",
            "Run the command in a terminal and confirm at the prompt, or add --yes."),
    BUNDLE_REFUSED(
            2508,
            ExitCode.REFUSED,
            "Bundle refused",
            "The file is not a bundle, was modified, or does not match the given CA certificate.",
            "Check that the CA certificate belongs to the cluster that exported the bundle. If"
                    + " the certificate is correct, use another copy of the bundle."),
    FOREIGN_SIGNATURE(
            2509,
            ExitCode.REFUSED,
            "Another signer is using this key",
            "While the command watched the chain, a new block contained a signature by this key. This"
                    + " cluster did not create that signature. Nothing was enrolled.",
            "Stop the other signer permanently. Then import a fresh copy of its state file."),
    WATCH_NOT_DONE(
            2510,
            ExitCode.REFUSED,
            "Could not read enough of the chain",
            "The command saw too few blocks to tell whether another signer uses the key, or it could not read a node"
                    + " that may hold the key's last vote, or your nodes have not heard enough other validators."
                    + " Nothing was changed.",
            "Check the nodes that the message names. If a node is unreliable, add a second node with --rpc. For"
                    + " a halted chain, see halted-chain.md."),
    UPGRADE_REFUSED(
            2511,
            ExitCode.REFUSED,
            "Upgrade not finalized",
            "At least one member has not reported that it can read the new log entry format. If the cluster switched"
                    + " to the new format now, that member might exit.",
            "Install the new version on the listed members, start them, and run the command again."),
    DEFINITION_REFUSED(
            2520,
            ExitCode.REFUSED,
            "Definition change refused",
            "The requested change to the definition of a chain or relay is not allowed.",
            "Follow the instructions in the message."),
    ROTATION_REFUSED(
            2530,
            ExitCode.REFUSED,
            "Key rotation refused",
            "The requested step of the key rotation is not possible. While a rotation is pending,"
                    + " commands such as `raftkms chain remove` also fail with this code.",
            "Follow the instructions in the message. Send a rotation transaction only after `raftkms chain rotate` has printed it."),
    ROTATION_NOT_READY(
            2531,
            ExitCode.REFUSED,
            "Key rotation not ready",
            "A member is unreachable or cannot sign with the new key, so the command has not"
                    + " printed the rotation transaction yet. The rotation stays pending, and the chain"
                    + " continues with its current key.",
            "Start or fix the member that is not ready, and run the command again. The command reuses the same new"
                    + " key."),
    KEY_DELETION_REFUSED(
            2535,
            ExitCode.REFUSED,
            "Key not deleted",
            "A chain or the member's configuration still names the key, or you have not stated that the key has a"
                    + " backup. Nothing was deleted.",
            "Follow the instructions in the message. See docs/chains.md#remove-a-chain."),
    CHANGE_NOT_CONFIRMED(
            2540,
            ExitCode.REFUSED,
            "Chain changes not confirmed",
            "The command needs confirmation, because it changes chain settings on all members. Nothing was changed.",
            "Run the command in a terminal and confirm at the prompt, or add --yes."),
    DEFINITION_NOT_ACCEPTED(
            2521,
            ExitCode.FOUND,
            "Definition not accepted",
            "The log contains a chain or relay definition that is outdated or cannot be verified. The"
                    + " member keeps its last verified definition.",
            "If you just removed the member that signed the definition, wait until another member signs it. In all"
                    + " other cases, the log entry with the definition was forged or replayed. Replace the member"
                    + " that wrote this entry. Then repeat your last change to the chain or relay. Make the change"
                    + " on a member that shows this warning."),
    NOTIFY_TEST_FAILED(
            2523,
            ExitCode.FOUND,
            "Test message not sent",
            "A member has no target, does not answer, or cannot send to one of its targets. If that member leads"
                    + " during an incident, the message is lost for that target.",
            "Fix what the lines with FAILED name. After a change of notify.toml, reload that member."),
    FREE_REFUSED(
            2512,
            ExitCode.REFUSED,
            "Guessed vote cannot be freed",
            "A member exited after it reserved a vote in advance (a guess). Canceling the guess needs proof that the"
                    + " vote was never signed. Only the member that made the guess can prove this.",
            "Follow the instructions in the message. If `raftkms state free" + " --chain-id CHAIN_ID` cannot cancel the"
                    + " guess, the validator misses this one vote and signs the next vote."),
    CONFIRMATION_REFUSED(
            2513,
            ExitCode.REFUSED,
            "Mark cannot be confirmed now",
            "To confirm a high-water mark, the key must be enrolled, and must not be paused or"
                    + " sealed. The cluster also needs an RPC address for the chain. The Raft log format"
                    + " must be version 4 or later.",
            "Run `raftkms status` to see the next step for the chain."),
    NOT_CONFIRMED_IN_TIME(
            2514,
            ExitCode.REFUSED,
            "Mark not confirmed in time",
            "To confirm the mark, the leader must see two new blocks on the chain. The leader has"
                    + " not seen them yet. It keeps watching the chain for as long as it is the leader.",
            "If the RPC node is failing or out of sync, pass a different node with --rpc. If the chain is"
                    + " halted and waiting for this validator, follow `raftkms status`. The key may already have voted at"
                    + " the halted height, so read halted-chain.md first."),
    TAKE_OVER_REFUSED(
            2545,
            ExitCode.REFUSED,
            "Takeover refused",
            "The cluster cannot take over signing from the old signer. Nothing was changed, so"
                    + " the old signer can keep running.",
            "Follow the instructions in the message."),
    TAKE_OVER_UNFINISHED(
            2546,
            ExitCode.REFUSED,
            "Takeover not finished",
            "The key is enrolled, but the command has not seen the cluster sign a vote yet. The"
                    + " cluster signs as soon as it can.",
            "Do not start the old signer again. Fix the cause, then run the same command again."),
    COPIED_KEY(
            2515,
            ExitCode.UNSAFE,
            "Another signer uses an enrolled key",
            "A commit on the chain contains a valid signature by an enrolled key, but this cluster did not create"
                    + " the signature. Either the key was copied or the old signer is still running, so the"
                    + " validator can double-sign. Unless stop_on_foreign_signature is false, the key is paused on all"
                    + " members. A single member also pauses the key if tmkms writes its state file again."
                    + " If the chain has an `rpc` setting, the cluster raises the high-water mark each time"
                    + " it finds a newer signature by the other signer.",
            "Pause the chain with `raftkms pause --chain-id CHAIN_ID` on any member. Then find the other signer,"
                    + " and stop it permanently. Before you resume, wait for three new blocks and run"
                    + " `raftkms state raise --chain-id CHAIN_ID --height H`, where H is the latest block height."
                    + " If the chain is halted, `raftkms status` shows the steps."),
    CHAIN_NOT_WAITING(
            2517,
            ExitCode.REFUSED,
            "Chain is not halted at this height",
            "--chain-waits works only on a halted chain, and only at the height where the chain is"
                    + " halted. Nothing was changed.",
            "If the chain is producing blocks, run `raftkms status` to see how to confirm the mark. If the"
                    + " chain is halted, pass the address of an RPC node with --rpc. Without RPC, set --height to the"
                    + " chain's last block: for a chain that waits for block 500, pass `--height 499`. Nothing is checked"
                    + " then, so do that only if the key has never signed at the halted height or above under this chain"
                    + " id, not even before a rollback."),
    HALT_NOT_CONFIRMED(
            2518,
            ExitCode.REFUSED,
            "Mark on a halted chain not confirmed",
            "You must confirm the height of a halted chain yourself. A mark that is too low can cause a double"
                    + " signature, and a mark that is too high can keep the chain halted. Without RPC and without a"
                    + " current state file, the command also needs an override. Nothing was changed.",
            "Check the height in a block explorer. Then run the command in a terminal and confirm at the"
                    + " prompt. Type `never`, or add --ignore-rpc, only if the key has never signed at that height or"
                    + " above under this chain id, not even before a rollback."),
    MARK_UNCONFIRMED(
            2519,
            ExitCode.REFUSED,
            "Cannot hand over an unconfirmed mark",
            "The high-water mark may be too low, for example because this member was restored from a backup. If you"
                    + " moved the key now, the new signer would trust this mark and could double-sign.",
            "Wait until `raftkms status` shows the chain as signing, or run `raftkms state confirm"
                    + " --chain-id CHAIN_ID` with --rpc. Then run the command again. If the chain is halted, you can run"
                    + " `raftkms state export"
                    + " --chain-id CHAIN_ID` with --accept-unconfirmed. Use that option only if you are sure"
                    + " that the key has signed nothing above the mark."),
    MARK_BELOW_SIGNATURE(
            2516,
            ExitCode.REFUSED,
            "Mark below a signature on the chain",
            "The requested high-water mark is too low, because the chain contains a later signature by"
                    + " this key. With the requested mark, the key could double-sign. Nothing was changed.",
            "Stop every other signer that uses the key. Then import the state file of the signer that ran last."
                    + " If that file is lost, run the command that the message prints. Do not add a margin to its height,"
                    + " because a chain that needs your vote would halt."),
    OLD_SIGNER_HAS_KEY(
            2522,
            ExitCode.REFUSED,
            "Horcrux may still have the shard",
            "Horcrux signs for every chain whose shard is in its home, for any node that connects. Together with"
                    + " the cluster, it could double-sign. The key therefore signs here only after so many cosigners have"
                    + " left that the others are fewer than their threshold.",
            "On every cosigner, move the chain's shard out of the home of Horcrux, restart or stop Horcrux, and run"
                    + " `raftkms chain leave-horcrux`. Repeat the takeover within an hour. If a cosigner's host is lost"
                    + " or runs no member, make sure yourself that Horcrux cannot sign, and add --ignore-horcrux."),
    // Drills and conformance
    KEY_MAY_BE_IN_USE(
            2781,
            ExitCode.REFUSED,
            "Not confirmed as a throw-away key",
            "Use this command only with a test key, because it requests signatures at arbitrary heights. A real"
                    + " validator could be slashed, or become unable to sign.",
            "Use a test key that is not, and never will be, a real validator's key. Confirm this at the prompt, or"
                    + " add --throw-away-key."),
    DRILL_REFUSED(
            2782,
            ExitCode.REFUSED,
            "Drill refused",
            "A drill starts only if every member is running and ready, and the validator node is"
                    + " requesting votes. For a site drill, the members outside the tested site must also"
                    + " form a majority and be able to sign.",
            "Follow the instructions in the message. Check the members with `raftkms status`."),
    DRILL_NOT_CONFIRMED(
            2783,
            ExitCode.REFUSED,
            "Drill not confirmed",
            "A drill needs confirmation, because it moves leadership, kills a member or disconnects a"
                    + " site while validators are signing.",
            "Run the command in a terminal and confirm at the prompt, or add --yes."),
    DRILL_NOT_RECOVERED(
            3701,
            ExitCode.NO_LEADER,
            "Cluster did not recover from the drill",
            "After a round of the drill, a member did not become ready in time, or no vote was signed."
                    + " The drill has stopped.",
            "Fix the cause shown in the message now, before another member fails."),
    DRILL_NOT_DONE(
            3702,
            ExitCode.NO_LEADER,
            "Drill not completed",
            "The drill asked you to force a leader change by running a command on the leader's host. After 5"
                    + " minutes, the same member was still the leader.",
            "Start the drill again. While the drill waits, run the printed command on the leader's host."),
    // Disk
    DISK_WRITE_FAILED(
            2301,
            ExitCode.DISK,
            "Disk write failed",
            "A write or fsync failed, so the state of the data on disk is unknown.",
            "Check the disk before you start the member again. After an I/O error (EIO), replace the disk and the"
                    + " member."),
    DISK_SPACE_LOW(
            2901,
            ExitCode.DISK,
            "Low disk space",
            "The data directory has less free space than warn_free_mb in [disk], or too little for the audit log.",
            "Free up space on the file system of data/. Shortly above floor_free_mb, the audit log stops recording."
                    + " Below floor_free_mb, the member gives up leadership."),
    DISK_SPACE_FLOOR(
            2902,
            ExitCode.DISK,
            "Disk almost full",
            "The data directory has less free space than floor_free_mb in [disk], or has run out"
                    + " of inodes. The member hands over leadership. It tries to lead again only if the"
                    + " cluster has no leader. If the disk fills up completely, the member stops until there is"
                    + " space again (RK-3602).",
            "Free up space or inodes on the file system of data/, but do not delete anything in data/."
                    + " The member then recovers automatically."),
    DATA_DIRECTORY_GONE(
            2903,
            ExitCode.DISK,
            "Data directory disappeared",
            "The data directory, or part of it, was removed, replaced or unmounted while the member was"
                    + " running. Data written since then may be lost.",
            "If a volume was unmounted, mount it and start the member. If files were removed, replace the member."),
    DISK_SLOW(
            2904,
            ExitCode.DISK,
            "Disk too slow",
            "An fsync of the log takes seconds. The member still takes part in Raft, but becomes leader"
                    + " only if no other member can.",
            "Check the disk, the RAID array and the I/O limits of the volume."),
    DISK_READ_FAILED(
            2302,
            ExitCode.DISK,
            "Disk read failed",
            "A file in the data directory exists but cannot be read.",
            "Check the disk, and the file's owner and mode. After an I/O error (EIO), replace the disk"
                    + " and the member."),
    // Fail-stop for safety
    SETTING_UNSAFE(
            2401,
            ExitCode.UNSAFE,
            "Unsafe Raft setting",
            "An enabled Raft setting can make this member lose log entries that it has already acknowledged.",
            "Remove the system property or option that enables the setting. Look for it in the environment variable"
                    + " RAFTKMS_JAVA_OPTS."),
    // Audit and inspection
    AUDIT_MISSING(
            1641,
            ExitCode.FILE,
            "Audit log not found",
            "The directory is missing or contains no audit log files.",
            "Specify the directory of the audit log, usually a member's data/audit. Check that the audit"
                    + " log is enabled in [audit]."),
    AUDIT_UNREADABLE(
            1642,
            ExitCode.FILE,
            "Audit log unreadable",
            "The command cannot read an audit log file, or the file that stores the log's latest"
                    + " hash (the anchor file).",
            "Run the command as the member's user, or use a readable copy of the audit log."),
    NOT_A_DATA_DIRECTORY(
            1643,
            ExitCode.FILE,
            "Not a data directory",
            "The directory contains none of a member's files.",
            "Specify a member's data directory or a copy of it. A data directory contains identity.json and raft/."),
    AUDIT_DAMAGED(
            2801,
            ExitCode.REFUSED,
            "Audit log was modified",
            "The hash chain is broken at the file and line shown. Lines were changed, removed or added."
                    + " Signing is not affected.",
            "If logrotate or a clean-up job has removed a file, put it back, and exclude data/audit from that job."
                    + " Otherwise keep the files unchanged, and compare them with the audit logs of the other members. Check"
                    + " who had access to the files."),
    AUDIT_END_UNVERIFIED(
            2803,
            ExitCode.FOUND,
            "End of audit log not verified",
            "The lines that are present fit together, but nothing shows that the log is complete. Its last lines"
                    + " may have been removed or rewritten.",
            "Copy data/audit.anchor together with data/audit, and keep both in one directory. If the anchor file is"
                    + " elsewhere, give it with --anchor. If you have saved the head of the last line, give it with --head."),
    DATA_DAMAGED(
            2802,
            ExitCode.STATE,
            "Damaged data",
            "A file in the data directory is damaged or incomplete.",
            "If you inspected the data of a running member, stop the member. Then copy its data directory and"
                    + " inspect the copy. If the member was already stopped, replace the member."),
    ENTRY_UNKNOWN(
            2402,
            ExitCode.UNSAFE,
            "Unknown log entry",
            "The log contains an entry that this version of raftkms cannot read.",
            "Upgrade this member to the version of raftkms that wrote the entry, or to a newer version."),
    // Fail-stop, restarted by the supervisor
    APPLY_FAILED(
            3001,
            ExitCode.FAIL_STOP,
            "Log entry could not be applied",
            "The ledger could not apply a committed entry. The member exited to avoid giving a wrong answer.",
            "The service manager restarts the member. If the error happens again, report it and include the log."),
    RAFT_CLOSED(
            3002,
            ExitCode.FAIL_STOP,
            "Raft stopped unexpectedly",
            "Raft shut down unexpectedly on this member.",
            "To find the cause, read the log lines before this message. Wait for the service"
                    + " manager to restart the member."),
    RAFT_WORKER_DEAD(
            3003,
            ExitCode.FAIL_STOP,
            "Raft thread failed",
            "A thread that Raft needs has died or is stuck.",
            "To find the cause, read the log lines before this message. Wait for the service"
                    + " manager to restart the member."),
    RAFT_START_FAILED(
            3004,
            ExitCode.FAIL_STOP,
            "Raft did not start",
            "Raft could not be started.",
            "To find the cause, read the log lines before this message. Wait for the service"
                    + " manager to restart the member."),
    FILE_LIMIT(
            3601,
            ExitCode.FAIL_STOP,
            "Too many open files",
            "The process or the host has reached its limit of open files and connections, so a file"
                    + " could not be opened. Nothing was written.",
            "Raise the limit of open files (LimitNOFILE). Network connections count toward the limit, so run `ss"
                    + " -tnp` to see who is connected. The service manager restarts the member automatically."),
    DISK_FULL(
            3602,
            ExitCode.DISK_FULL,
            "Disk full",
            "The file system of the data directory has run out of space or inodes, or a quota is used up. A member"
                    + " exits if a write fails for this reason. At its next start, it waits until there is space.",
            "Free up space or inodes on the file system of data/, but do not delete anything in data/. The service"
                    + " manager restarts a member that has exited, and a waiting member continues by itself."),
    THREAD_DIED(
            3005,
            ExitCode.FAIL_STOP,
            "Thread died",
            "A thread failed with an unhandled error, so the member exited.",
            "Report the error, and include the preceding log lines. The service manager restarts"
                    + " the member automatically."),
    OUT_OF_MEMORY(
            3101,
            ExitCode.OUT_OF_MEMORY,
            "Out of memory",
            "The process ran out of memory, or could not start a thread, and exited.",
            "The service manager restarts the member. If this happens again, increase the heap"
                    + " size, for example with `RAFTKMS_JAVA_OPTS=-Xmx512m`. If a thread could not start, raise the"
                    + " limit of threads instead (TasksMax, `ulimit -u`, or the container's limit of processes).");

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

    /** Returns the code as it is printed, such as {@code RK-1004}. */
    public String code() {
        return String.format(Locale.ROOT, "RK-%04d", number);
    }

    @Override
    public String word() {
        return code();
    }

    public ExitCode exitCode() {
        return exitCode;
    }

    /** Returns a summary of a few words. */
    public String title() {
        return title;
    }

    /** Returns the explanation for the manual. */
    public String explanation() {
        return explanation;
    }

    /** Returns the advice that is printed unless the failure has more specific advice. */
    public String toDo() {
        return toDo;
    }

    /** As {@link #toDo()}, with this chain in the commands. */
    public String toDo(String chainId) {
        return toDo.replace(Placeholder.CHAIN_ID.name(), ShellWord.of(chainId));
    }

    @Override
    public String toString() {
        return code();
    }
}
