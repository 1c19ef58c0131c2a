package io.raftkms.signer.cli.sudo;

/** What a command does with a path on its command line. This decides which user opens the path under sudo. */
enum PathRole {
    /** A home, or its configuration file. The command runs as the owner of the home. */
    HOME,

    /**
     * A data directory, which is often a copy. The command runs as the owner if one user owns all such directories and
     * can reach them. Otherwise, no single user other than root could read them.
     */
    DATA,

    /** A file or directory of the caller that the command reads. */
    INPUT,

    /** Like {@link #INPUT}, but its content names more files to read, as a tmkms.toml does. */
    INDEX,

    /**
     * A file or directory that the command creates or changes. In the directory of another user, such as a node's home, a
     * new file belongs to that user.
     */
    OUTPUT,

    /** Like {@link #OUTPUT}, but it receives a private key. New files belong to the caller, whoever owns the directory. */
    KEY_OUTPUT
}
