package io.panal.containers.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Verifies that containers of different stacks never share a containerd shim.
class ShimGroupsTest {
    @Test
    void stacksShareNoShim() {
        var groups = new ShimGroups();
        String ofShop = groups.assignGroup("shop", 2);

        assertThat(List.of(
                        ofShop,
                        groups.assignGroup("blog", 2),
                        groups.assignGroup("", 2),
                        groups.assignGroup("shop", 3)))
                .doesNotHaveDuplicates();
        assertThat(groups.assignGroup("shop", 4)).isEqualTo(ofShop);
    }
}
