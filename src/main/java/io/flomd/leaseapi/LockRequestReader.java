package io.flomd.leaseapi;

import io.flomd.admission.Admission;
import io.flomd.resource.Lifespans;
import io.flomd.resource.LockMode;
import io.flomd.resource.ResourceName;
import io.flomd.resource.ResourceType;
import io.flomd.table.model.AcquireOptions;
import io.flomd.table.model.AcquireRequest;
import io.flomd.table.model.Compound;
import io.flomd.table.model.LeaseKey;
import io.flomd.table.model.Parent;
import io.flomd.table.model.RequestPart;
import io.flomd.web.ApiParameter;
import io.flomd.web.ApiProblem;
import io.flomd.web.ApiRequest;
import io.flomd.web.ProblemType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds a request for the lock table from the parameters of an HTTP request, and checks that they are consistent. */
record LockRequestReader(LeaseParameters parameters, ApiRequest request) {
    /** @throws ApiProblem if the parameters do not fit together */
    AcquireRequest acquireRequest(List<ResourceName> names, boolean takesOver, @Nullable String reason) {
        List<Parent> parents = takesOver || request.find(LeaseParameters.UNDER).isEmpty()
                ? List.of()
                : request.getAll(LeaseParameters.UNDER);

        AcquireOptions options = new AcquireOptions(
                request.find(LeaseParameters.PRIORITY).orElse(0L).intValue(),
                request.find(LeaseParameters.GROUP).orElse(null),
                request.find(LeaseParameters.ELEMENT).orElse(null),
                reason,
                takesOver);
        checkElement(options.element(), names);
        AcquireRequest first = lockOf(names.get(0)).with(options);
        if (names.size() == 1 && parents.isEmpty()) {
            return first;
        } else if (parents.size() > 1 && parents.size() != names.size()) {
            throw ApiProblem.parameter(
                    "under", parents.size() + " values", "one for all resources, or one for each of them");
        }
        List<RequestPart> parts = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            Parent parent = parents.isEmpty() ? null : parents.get(i % parents.size());
            parts.add(RequestPart.of(lockOf(names.get(i)).with(options), parent));
        }
        try {
            return AcquireRequest.of(new Compound(parts), first.mayWait(), null, options);
        } catch (IllegalArgumentException e) {
            throw ApiProblem.of(ProblemType.BAD_PARAMETER, "resource", names.toString(), "resource: " + e.getMessage());
        }
    }

    private AcquireRequest lockOf(ResourceName name) {
        return new AcquireRequest(
                name,
                request.find(LeaseParameters.MODE).orElse(LockMode.EX),
                request.find(LeaseParameters.QUANTITY).orElse(1L).intValue(),
                !request.find(parameters.wait).orElse(Duration.ZERO).isZero(),
                true,
                request.find(LeaseParameters.LIFESPAN)
                        .map(time -> (int) time.toMillis())
                        .orElse(Lifespans.defaultMillis(name)));
    }

    static void checkElement(@Nullable String element, List<ResourceName> names) {
        for (ResourceName name : names) {
            if (element != null
                    && !(name.type() == ResourceType.SET
                            && List.of(name.body().split("\\.")).contains(element))) {
                throw ApiProblem.parameter("element", element, "an element of the requested set");
            }
        }
    }

    Admission.LeaseTerms terms(LeaseKey key, long number) {
        return new Admission.LeaseTerms(
                key, number, millis(parameters.wait), millis(parameters.hold), millis(parameters.keep));
    }

    private long millis(ApiParameter<Duration> time) {
        return request.find(time)
                .filter(value -> !value.equals(LeaseParameters.FOREVER))
                .orElse(Duration.ZERO)
                .toMillis();
    }
}
