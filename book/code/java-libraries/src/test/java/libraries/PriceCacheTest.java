package libraries;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cache.Cache;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;
import redis.clients.jedis.Jedis;

class PriceCacheTest {
    @AutoClose
    private final Jedis redis = new Jedis("127.0.0.1", Servers.REDIS);
    @AutoClose("destroy")
    private LettuceConnectionFactory lettuce;
    private Cache byDefault;
    private Cache careful;

    @BeforeEach
    void storeThePrice() throws Exception {
        redis.del("default::1", "careful::1");
        redis.aclSetUser("shop", "on", ">shop", "~*", "+@all");
        var server = new RedisStandaloneConfiguration("127.0.0.1", Servers.REDIS);
        server.setUsername("shop");
        server.setPassword("shop");
        lettuce = new LettuceConnectionFactory(server);
        lettuce.start();
        byDefault = RedisCacheManager.create(lettuce).getCache("default");
        careful = PriceCache.create(lettuce).getCache("careful");
        byDefault.put(1, "$10");
        careful.put(1, "$10");
        Await.until(() -> redis.exists("default::1"));
    }

    @Test
    void byDefaultAnEntryNeverExpires() {
        assertEquals(-1, redis.ttl("default::1"));
        assertTrue(redis.ttl("careful::1") > 0);
    }

    @Test
    void byDefaultTheDeleteComesBeforeTheCommit() {
        var database = new JdbcTransactionManager(Servers.database(""));
        new TransactionTemplate(database).executeWithoutResult(status -> {
            careful.evict(1);
            byDefault.evict(1);
            assertDoesNotThrow(() -> Await.until(() -> !redis.exists("default::1")));
            assertTrue(redis.exists("careful::1"));
        });
        assertFalse(redis.exists("careful::1"));
    }

    @Test
    void byDefaultAFailedDeleteGoesUnnoticed() {
        redis.aclSetUser("shop", "-del", "-unlink");
        assertDoesNotThrow(() -> byDefault.evict(1));
        assertThrows(DataAccessException.class, () -> careful.evict(1));
        assertTrue(redis.exists("default::1"));
    }
}
