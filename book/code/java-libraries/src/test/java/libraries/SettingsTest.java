package libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class SettingsTest {
    private static final String TYPO = "{\"maxOrders\": 5, \"priceUrl\": \"new\"}";

    @Test
    void byDefaultATypoIsAccepted() {
        assertEquals(new Settings(5, null), new JsonMapper().readValue(TYPO, Settings.class));
    }

    @Test
    void onlyAGoodDocumentReplacesTheSettings() {
        var current = new AtomicReference<>(new Settings(9, "old"));
        var bad = List.of(TYPO, "", "null", "{\"maxOrders\": 5", "{\"maxOrders\": 5}",
                "{\"maxOrders\": 0, \"pricesUrl\": \"new\"}",
                "{\"maxOrders\": 5, \"pricesUrl\": \"new\", \"maxOrder\": 6}");
        for (String document : bad) {
            assertThrows(RuntimeException.class, () -> Settings.reload(current, document));
            assertEquals(new Settings(9, "old"), current.get());
        }
        Settings.reload(current, "{\"maxOrders\": 5, \"pricesUrl\": \"new\"}");
        assertEquals(new Settings(5, "new"), current.get());
    }
}
