"""Planted bugs, selected with `--option bug=NAME`. Each overrides one method of the correct store."""
import os
import sys
import threading

from store import FORMAT, Corrupt, Store, encode, or_exit, read_records, rename_synced, sync, write_synced


class SnapshotInPlace(Store):
    """A crash between the truncation and the write leaves an empty snapshot."""

    def save_snapshot(self, content):
        write_synced("snapshot", content)
        sync(".")


class EarlyLogDeletion(Store):
    """A crash before the rename leaves the old snapshot without the segments that follow it."""

    def checkpoint(self, content):
        write_synced("snapshot.tmp", content)
        self.delete_closed_segments()
        rename_synced("snapshot.tmp", "snapshot")


class UnlinkBeforeRename(Store):
    """Makes room for the rename, as on Windows. A crash in between leaves no snapshot."""

    def save_snapshot(self, content):
        write_synced("snapshot.tmp", content)
        if os.path.exists("snapshot"):
            os.unlink("snapshot")
        rename_synced("snapshot.tmp", "snapshot")


class RenameBeforeSync(Store):
    """A power loss before the last sync keeps the snapshot's name, but not its content."""

    def save_snapshot(self, content):
        with open("snapshot.tmp", "wb") as file:
            file.write(content)
        rename_synced("snapshot.tmp", "snapshot")
        sync("snapshot")


class ReplyBeforeSync(Store):
    """Another thread syncs at once, but the reply does not wait for it. A power loss then loses the write."""

    def commit(self):
        # A rotation may close the log before the thread runs.
        descriptor = os.dup(self.log.fileno())

        def sync_log():
            os.fsync(descriptor)
            os.close(descriptor)

        threading.Thread(target=or_exit, args=[sync_log]).start()


class RejectTornRecord(Store):
    """A record takes two writes. After a crash between them, recovery mistakes the first half for corruption."""

    def read_tail(self):
        records, torn = read_records(self.log_name)
        if torn:
            raise Corrupt(f"{self.log_name} ends in an incomplete record")
        return records[1:]


class RejectEmptySegment(Store):
    """Recovery requires a header, but a new segment is empty until its first write."""

    def read_tail(self):
        records, _ = read_records(self.log_name)
        if not records:
            raise Corrupt(f"{self.log_name} has no header")
        return records[1:]


class NonAtomicFirstStart(Store):
    """A crash before the write leaves an empty file, which marks the directory as initialized."""

    def initialize(self):
        write_synced("meta", encode(FORMAT))
        sync(".")


class RepairInPlace(Store):
    """A second crash, between recovery's truncation and its write, loses the last segment."""

    def repair(self, content):
        write_synced(self.log_name, content)
        sync(".")


class AppendAfterTornRecord(Store):
    """Recovery skips a torn record but leaves it in the file. The next start then misses all later records."""

    def repair(self, content):
        if not self.tail:
            super().repair(content)
        sync(self.log_name)


class CompactInPlace(Store):
    """A crash between the admin action's truncation and its write loses the last segment."""

    def save_compacted(self, content):
        write_synced(self.log_name, content)


class IgnoreSnapshotError(Store):
    """Treats the snapshot as optional, although the caller goes on to delete the segments."""

    def save_snapshot(self, content):
        try:
            super().save_snapshot(content)
        except OSError as error:
            print(f"skipping the snapshot: {error}", file=sys.stderr)


BUGS = {
    "snapshot-in-place": SnapshotInPlace,
    "early-log-deletion": EarlyLogDeletion,
    "unlink-before-rename": UnlinkBeforeRename,
    "rename-before-sync": RenameBeforeSync,
    "reply-before-sync": ReplyBeforeSync,
    "reject-torn-record": RejectTornRecord,
    "reject-empty-segment": RejectEmptySegment,
    "non-atomic-first-start": NonAtomicFirstStart,
    "repair-in-place": RepairInPlace,
    "append-after-torn-record": AppendAfterTornRecord,
    "compact-in-place": CompactInPlace,
    "ignore-snapshot-error": IgnoreSnapshotError,
}
