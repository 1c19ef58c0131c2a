package io.raftkms.signer.cli.sudo;

import java.nio.file.Path;

/**
 * The caller's permission for root to use a path on the command's behalf. All paths are absolute and normalized.
 *
 * @param kind how far the permission reaches
 */
record Grant(Kind kind, Path path) {
    enum Kind {
        /** Read the path, everything below it, and the files next to it that describe a shard or a state file. */
        READ,

        /** Read any file, because the file at the path names others. */
        READ_ANY,

        /** Read and write the path, everything below it, and its temporary files next to it. */
        WRITE,

        /** Like {@link #WRITE}, but everything new belongs to the caller, whoever owns the directory. */
        WRITE_KEY,

        /** Create JSON files directly in this directory, and read the ones that raftkms names by itself. */
        WRITE_REPORT
    }

    /** Whether the command asks the server about this file. */
    boolean names(Path file) {
        return file.equals(path) || allowsWriting(file);
    }

    boolean allowsReading(Path file) {
        return switch (kind) {
            case READ ->
                file.startsWith(path)
                        || file.equals(path.resolveSibling("config.yaml"))
                        || file.equals(path.resolveSibling("handover.json"));
            case READ_ANY -> true;
            case WRITE, WRITE_KEY, WRITE_REPORT -> allowsWriting(file);
        };
    }

    boolean allowsWriting(Path file) {
        Path directory = kind == Kind.WRITE_REPORT ? path : path.getParent();
        String name = directory != null && file.startsWith(directory) && !file.equals(directory)
                ? file.getName(directory.getNameCount()).toString()
                : "";
        return switch (kind) {
            case READ, READ_ANY -> false;
            case WRITE, WRITE_KEY -> file.startsWith(path) || isStaged(name) || isCompanion(name);
            case WRITE_REPORT -> isStaged(name) || name.matches("(raftkms-drill-.*|.*-height-\\d+-final-.*)\\.json");
        };
    }

    /** Whether an output needs this directory, so that it may be created and fsynced. */
    boolean leadsThrough(Path directory) {
        return kind != Kind.READ && kind != Kind.READ_ANY && path.startsWith(directory);
    }

    /** Whether this new file or directory can hold a key. */
    boolean keepsForCaller(Path created) {
        return kind == Kind.WRITE_KEY && (allowsWriting(created) || leadsThrough(created));
    }

    /** Whether the file is next to a key's backup, and has the name that the backup has until it is complete. */
    boolean isUnfinishedKey(Path file) {
        return kind == Kind.WRITE_KEY
                && allowsWriting(file)
                && !file.startsWith(path)
                && file.toString().endsWith(".unfinished");
    }

    private static boolean isStaged(String name) {
        return name.matches("\\.export-\\p{XDigit}+");
    }

    private boolean isCompanion(String name) {
        String own = String.valueOf(path.getFileName());
        return name.equals("." + own + ".lock")
                || name.startsWith(".new-" + own)
                || name.startsWith(own + ".partial-")
                || (name.startsWith(own + ".") && name.endsWith(".unfinished"));
    }
}
