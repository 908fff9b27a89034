package io.flomd.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccessControlTest {
    @ParameterizedTest
    @CsvSource({
        "deny what=lock, false, false, 0, , LOCK",
        "deny what=wait, false, false, 0, , ",
        "deny what=wait, true, false, 0, , WAIT",
        "deny what=create, true, false, 0, , ",
        "deny what=create, false, true, 0, , CREATE",
        "deny what=lock modes=PR, true, true, 0, , ",
        "deny what=lock resource=other, true, true, 0, , ",
        "deny what=lock|wait|create, true, true, 0, , LOCK",
        "deny what=priority, true, true, 0, deploy, ",
        "deny what=priority, true, true, 1, deploy, PRIORITY",
        "deny what=replace, true, true, 9, , ",
        "deny what=replace, true, true, 9, deploy, REPLACE"
    })
    void refusesLockWhenAnyRequiredPermissionIsDenied(
            String rule, boolean mayWait, boolean mayCreate, int priority, String group, AccessAction refused) {
        List<AccessAction> seen = new ArrayList<>();
        AccessControl control = new AccessControl(
                AccessRules.of(List.of(rule)),
                AccessRules.of(List.of()),
                false,
                (request, name, isDryRun) -> seen.add(request.action()));
        boolean allowed = control.allowsLock(
                AccessSubject.at(InetAddress.getLoopbackAddress()),
                new AcquireRequest(ResourceName.of("backup"), LockMode.EX, 1, mayWait, mayCreate, 0)
                        .with(new AcquireOptions(priority, group, null, null, false)));
        assertThat(allowed).isEqualTo(refused == null);
        assertThat(seen).isEqualTo(refused == null ? List.of() : List.of(refused));
    }
}
