package example;

import com.fasterxml.jackson.core.JsonProcessingException;
import example.flomd.ApiClient;
import example.flomd.ApiException;
import example.flomd.DefaultApi;
import example.flomd.DefaultApi.APIAcquireLeaseLockRequest;
import example.flomd.DefaultApi.APIListResourcesRequest;
import example.flomd.DefaultApi.APIOpenLeaseRequest;
import example.flomd.DefaultApi.APIReleaseLeaseLockRequest;
import example.flomd.DefaultApi.APIRenewLeaseRequest;
import example.flomd.model.AcquireLeaseLockRequest;
import example.flomd.model.LeasedLock;
import example.flomd.model.OpenLeaseRequest;
import example.flomd.model.Problem;
import java.util.List;

/** Uses the generated client to acquire locks from the server at the given URL. */
public final class Report {
    private static final String NAME = "/report";

    private final ApiClient client = new ApiClient();
    private final DefaultApi api;

    private Report(String server) {
        client.updateBaseUri(server);
        api = new DefaultApi(client);
    }

    public static void main(String[] arguments) throws Exception {
        new Report(arguments[0]).run();
    }

    private void run() throws ApiException, JsonProcessingException {
        String secret = open();
        LeasedLock first = lock(secret);
        System.out.println(
                "first: " + first.getState() + ", " + first.getLocks().size() + " locks");
        System.out.println("renewed: "
                + api.renewLease(APIRenewLeaseRequest.newBuilder()
                                .flomLease(secret)
                                .build())
                        .getTtlMillis());
        api.listResources(APIListResourcesRequest.newBuilder().prefix(NAME).build())
                .getItems()
                .forEach(found -> System.out.println("listed: " + found.getName() + " " + found.getHolders()));
        try {
            lock(open());
        } catch (ApiException e) {
            Problem problem = client.getObjectMapper().readValue(e.getResponseBody(), Problem.class);
            System.out.println("second: " + problem.getStatus() + " " + problem.getReason());
        }
        System.out.println("released: "
                + api.releaseLeaseLock(APIReleaseLeaseLockRequest.newBuilder()
                                .number(1L)
                                .flomLease(secret)
                                .build())
                        .getState());
    }

    private String open() throws ApiException {
        return api.openLease(APIOpenLeaseRequest.newBuilder()
                        .openLeaseRequest(new OpenLeaseRequest().ttl("30s").name("report"))
                        .build())
                .getSecret();
    }

    private LeasedLock lock(String secret) throws ApiException {
        return api.acquireLeaseLock(APIAcquireLeaseLockRequest.newBuilder()
                .number(1L)
                .flomLease(secret)
                .acquireLeaseLockRequest(new AcquireLeaseLockRequest().resource(List.of(NAME, "/figures")))
                .build());
    }
}
