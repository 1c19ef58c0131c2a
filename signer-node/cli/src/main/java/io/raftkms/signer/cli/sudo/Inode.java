package io.raftkms.signer.cli.sudo;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** What lstat(2) says about a file. A symbolic link is described itself, not its target. */
record Inode(int mode, int uid, int gid, long size, long modifiedNanos, long device, long number)
        implements BasicFileAttributes {
    private static final int TYPE = 0170000;

    static Inode of(Path path) throws IOException {
        Map<String, Object> read = Files.readAttributes(
                path, "unix:mode,uid,gid,size,lastModifiedTime,dev,ino", LinkOption.NOFOLLOW_LINKS);
        return new Inode(
                (Integer) read.get("mode"),
                (Integer) read.get("uid"),
                (Integer) read.get("gid"),
                (Long) read.get("size"),
                ((FileTime) read.get("lastModifiedTime")).to(TimeUnit.NANOSECONDS),
                (Long) read.get("dev"),
                (Long) read.get("ino"));
    }

    static Optional<Inode> find(Path path) {
        try {
            return Optional.of(of(path));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    static Inode from(ByteBuffer in) {
        return new Inode(in.getInt(), in.getInt(), in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    byte[] bytes() {
        return ByteBuffer.allocate(3 * Integer.BYTES + 4 * Long.BYTES)
                .putInt(mode)
                .putInt(uid)
                .putInt(gid)
                .putLong(size)
                .putLong(modifiedNanos)
                .putLong(device)
                .putLong(number)
                .array();
    }

    boolean has(int modeBit) {
        return (mode & modeBit) != 0;
    }

    @Override
    public boolean isRegularFile() {
        return (mode & TYPE) == 0100000;
    }

    @Override
    public boolean isDirectory() {
        return (mode & TYPE) == 0040000;
    }

    @Override
    public boolean isSymbolicLink() {
        return (mode & TYPE) == 0120000;
    }

    @Override
    public boolean isOther() {
        return !isRegularFile() && !isDirectory() && !isSymbolicLink();
    }

    @Override
    public FileTime lastModifiedTime() {
        return FileTime.from(modifiedNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public FileTime lastAccessTime() {
        return lastModifiedTime();
    }

    @Override
    public FileTime creationTime() {
        return lastModifiedTime();
    }

    @Override
    public Object fileKey() {
        return List.of(device, number);
    }
}
