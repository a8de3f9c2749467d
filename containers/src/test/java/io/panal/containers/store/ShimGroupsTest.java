package io.panal.containers.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShimGroupsTest {
    @Test
    void stacksShareNoShim() {
        var groups = new ShimGroups();
        String ofShop = groups.next("shop", 2);

        assertThat(List.of(ofShop, groups.next("blog", 2), groups.next("", 2), groups.next("shop", 3)))
                .doesNotHaveDuplicates();
        assertThat(groups.next("shop", 4)).isEqualTo(ofShop);
    }
}
