package libraries;

import java.util.concurrent.atomic.AtomicReference;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

record Settings(int maxOrders, String pricesUrl) {
    // By default Jackson 3 ignores an unknown key and takes a missing text for null,
    // so a change with the typo "priceUrl" would be accepted by all 40 instances.
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
            .build();

    /** Throws if the document is bad, and then the last good settings stay in force. */
    static void reload(AtomicReference<Settings> current, String document) {
        Settings next = JSON.readValue(document, Settings.class);
        if (next == null || next.maxOrders() < 1) {
            throw new IllegalArgumentException("maxOrders must be at least 1");
        }
        current.set(next);
    }
}
