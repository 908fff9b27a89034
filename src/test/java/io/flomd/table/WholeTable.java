package io.flomd.table;

import io.flomd.resource.ResourceName;
import io.flomd.table.model.LockView;
import io.flomd.table.model.ViewQuery;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives tests the entire contents of a table at once. The service itself uses only segments and pages. */
public final class WholeTable {
    private WholeTable() {}

    /** Returns a snapshot of the whole table. Equal tables produce identical bytes. */
    public static byte[] snapshot(LockTable table) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        table.segments().forEachRemaining(all::writeBytes);
        return all.toByteArray();
    }

    /** Returns the total number of attachments between sessions and resources. */
    static int attachments(LockTable table) {
        return table.sessions.all().stream()
                .mapToInt(session -> session.attachments().size())
                .sum();
    }

    /** @throws IllegalArgumentException if the bytes are not a complete snapshot of a known version */
    public static LockTable restore(byte[] snapshot) {
        List<byte[]> segments = new ArrayList<>();
        for (int from = 0; from < snapshot.length; ) {
            int length = Segment.lengthOf(
                    Arrays.copyOfRange(snapshot, from, Math.min(snapshot.length, from + Segment.HEADER_BYTES)));
            segments.add(Arrays.copyOfRange(snapshot, from, from + Math.min(snapshot.length - from, length)));
            from += segments.get(segments.size() - 1).length;
        }
        return LockTable.restore(segments.iterator());
    }

    /**
     * Returns the whole contents of the table, with resources in order of creation and requests in order of arrival.
     */
    public static LockView view(LockTable table) {
        LockView byName = table.view(ViewQuery.all(Integer.MAX_VALUE)).view();
        Map<ResourceName, LockView.Resource> resources = new HashMap<>();
        byName.resources().forEach(resource -> resources.put(resource.name(), resource));
        Map<List<Object>, LockView.Waiter> waits = new HashMap<>();
        byName.awaitingCreation().forEach(wait -> waits.put(List.of(wait.session(), wait.request()), wait));
        return new LockView(
                byName.atMicros(),
                table.resources.all().stream()
                        .map(resource -> resources.get(resource.name))
                        .toList(),
                table.creationWaits.all().stream()
                        .map(wait -> waits.get(List.of(wait.session.id, wait.number)))
                        .toList());
    }
}
