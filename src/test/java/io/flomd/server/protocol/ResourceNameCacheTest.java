package io.flomd.server.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.ResourceName;
import org.junit.jupiter.api.Test;

class ResourceNameCacheTest {
    private final ResourceNameCache names = new ResourceNameCache();

    @Test
    void returnsSameInstanceForRepeatedName() {
        ResourceName first = names.of(bytes("/a/b"));
        assertThat(first).isEqualTo(ResourceName.of("/a/b"));
        assertThat(names.of(bytes("/a/b"))).isSameAs(first);
    }

    @Test
    void returnsNullForInvalidNameEveryTime() {
        assertThat(names.of(bytes("no name"))).isNull();
        assertThat(names.of(bytes("no name"))).isNull();
    }

    @Test
    void returnsCorrectNamesWhenCacheOverflows() {
        for (int round = 0; round < 2; round++) {
            for (int i = 0; i < 5_000; i++) {
                assertThat(names.of(bytes("name" + i))).isEqualTo(ResourceName.of("name" + i));
            }
        }
    }

    @Test
    void doesNotCacheLongNames() {
        assertThat(names.of(bytes("a".repeat(ResourceNameCache.MAX_BYTES))))
                .isSameAs(names.of(bytes("a".repeat(ResourceNameCache.MAX_BYTES))));
        String longer = "a".repeat(ResourceNameCache.MAX_BYTES + 1);
        assertThat(names.of(bytes(longer))).isNotSameAs(names.of(bytes(longer))).isEqualTo(ResourceName.of(longer));
    }

    private static String bytes(String name) {
        return ResourceName.bytesOf(name);
    }
}
