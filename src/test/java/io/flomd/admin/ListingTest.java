package io.flomd.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flomd.engine.EngineClock;
import io.flomd.engine.LockSession;
import io.flomd.table.model.ViewQuery;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Checks that listings of many locks are complete, that they are produced in small steps, and that their cost grows
 * linearly with the number of locks.
 */
class ListingTest {
    private static final int MANY = 20_000;

    private final ManyLocks locks = new ManyLocks();

    @AfterEach
    void close() {
        locks.close();
    }

    @ParameterizedTest
    @EnumSource(ListingFormat.class)
    void costOfListingLocksGrowsLinearlyWithTheirNumber(ListingFormat format) {
        fill(0, MANY / 4);
        listed(format);
        long few = bytesTaken(format);
        assertThat(locks.claims.getAndSet(0)).isEqualTo(MANY / 4);
        fill(MANY / 4, MANY);
        long many = bytesTaken(format);
        assertThat(locks.claims.get()).as("each is looked at once").isEqualTo(MANY);
        assertThat(locks.mostOnAPage.get()).isLessThan(LockRoutes.PAGE);
        assertThat(many).as("bytes taken for four times as many").isLessThan(6 * few);
    }

    @Test
    void readsLongQueueInSmallPages() {
        for (int i = 0; i < 5000; i++) {
            ManyLocks.lock(locks.session(), "one");
        }
        for (int i = 0; i < 3000; i++) {
            ManyLocks.awaitCreation(locks.session(), "new");
        }
        ManyLocks.lock(locks.session(), "two");
        JsonNode json = JsonMapper.shared().readTree(listed(ListingFormat.JSON));
        assertThat(locks.mostOnAPage.get()).isLessThanOrEqualTo(LockRoutes.PAGE);
        assertThat(json.get("resources").size()).isEqualTo(2);
        assertThat(json.get("resources").get(0).get("holders").size()).isEqualTo(1);
        assertThat(json.get("resources").get(0).get("waiters").size()).isEqualTo(4999);
        assertThat(json.get("resources").get(1).get("name").asString()).isEqualTo("two");
        assertThat(json.get("resources").get(1).get("waiters").size()).isEqualTo(0);
        assertThat(json.get("awaitingCreation").size()).isEqualTo(3000);
        List<String> lines = listed(ListingFormat.TEXT).lines().toList();
        assertThat(lines).hasSize(1 + 5000 + 1 + 3000);
        assertThat(lines.get(5000)).contains("one ", " waits ");
        assertThat(lines.get(5001)).contains("two ", " holds ");
        assertThat(lines.get(5002)).contains("new ", " awaits creation ");
    }

    @Test
    void returnsEmptyListWhenThereAreNoLocks() {
        assertThat(listed(ListingFormat.JSON))
                .matches("\\{\"at\":\"[^\"]+\",\"resources\":\\[],\"awaitingCreation\":\\[]}");
        assertThat(listed(ListingFormat.TEXT)).startsWith("RESOURCE").hasLineCount(1);
    }

    @Test
    void listsResourcesSeparatelyWhenNamesDifferOnlyInInvalidUtf8Bytes() {
        LockSession session = locks.session();
        for (byte last : new byte[] {(byte) 0xfe, (byte) 0xff}) {
            session.acquire(new io.flomd.table.model.AcquireRequest(
                    io.flomd.resource.ResourceName.ofBytes(new byte[] {'/', last}),
                    io.flomd.resource.LockMode.EX,
                    0,
                    true,
                    true,
                    0));
        }
        assertThat(JsonMapper.shared()
                        .readTree(listed(ListingFormat.JSON))
                        .get("resources")
                        .size())
                .isEqualTo(2);
    }

    @Test
    void escapesControlAndBidirectionalCharactersInJsonListing() {
        String name = "/\u0001\u007f\u009b31m\u202e\u2066\u2028\u200b\ufeff\"\ud83d\ude00\udb40\udc01ü";
        ManyLocks.lock(locks.session(), name);
        String json = listed(ListingFormat.JSON);
        assertThat(json)
                .contains("/\\u0001\\u007f\\u009b31m\\u202e\\u2066\\u2028\\u200b\\ufeff\\\"\ud83d\ude00\\udb40\\udc01ü")
                .doesNotMatch("(?s).*[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}].*");
        assertThat(JsonMapper.shared()
                        .readTree(json)
                        .get("resources")
                        .get(0)
                        .get("name")
                        .asString())
                .isEqualTo(name);
    }

    @Test
    void doesNotWidenNameColumnForOneVeryLongName() {
        LockSession session = locks.session();
        String longName = "x".repeat(4000);
        ManyLocks.lock(session, longName);
        IntStream.range(0, 5).forEach(i -> ManyLocks.lock(session, "y" + i));
        ManyLocks.lock(session, "y".repeat(TextListing.MAX_WIDTH));
        ManyLocks.lock(session, "y".repeat(TextListing.MAX_WIDTH + 1));
        List<String> lines = listed(ListingFormat.TEXT).lines().toList();
        assertThat(lines).hasSize(9);
        int type = TextListing.MAX_WIDTH + 2;
        for (String line : lines.subList(2, 8)) {
            assertThat(line).hasSizeLessThan(200);
            assertThat(line.substring(type)).startsWith("simple");
        }
        assertThat(lines.get(0).substring(type)).startsWith("TYPE");
        assertThat(lines.get(1)).startsWith(longName + "  simple");
        assertThat(lines.get(8).substring(type + 1)).startsWith("simple");
    }

    /** Adds resources, each with one holder and one waiter. */
    private void fill(int from, int to) {
        LockSession holder = null;
        LockSession waiter = null;
        for (int i = from / 2; i < to / 2; i++) {
            if (holder == null || i % 500 == 0) {
                holder = locks.session();
                waiter = locks.session();
            }
            ManyLocks.lock(holder, "r" + (100_000 + i));
            ManyLocks.lock(waiter, "r" + (100_000 + i));
        }
    }

    private long bytesTaken(ListingFormat format) {
        locks.claims.set(0);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        int length = 0;
        for (Iterator<String> texts = texts(format); texts.hasNext(); ) {
            length += texts.next().length();
        }
        assertThat(length).isPositive();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    private Iterator<String> texts(ListingFormat format) {
        return format.listing(new LockPages(locks, EngineClock.WALL, ViewQuery.all(LockRoutes.PAGE)));
    }

    private String listed(ListingFormat format) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        texts(format)
                .forEachRemaining(text -> LockRoutes.chunks(text).forEach(chunk -> {
                    assertThat(chunk.readableByteCount()).isBetween(1, LockRoutes.CHUNK_BYTES);
                    byte[] bytes = new byte[chunk.readableByteCount()];
                    chunk.read(bytes);
                    out.writeBytes(bytes);
                }));
        return out.toString(StandardCharsets.UTF_8);
    }
}
