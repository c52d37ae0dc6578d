package libraries;

import static java.util.concurrent.TimeUnit.MINUTES;

import io.grpc.ServerCredentials;
import io.grpc.TlsServerCredentials;
import io.grpc.TlsServerCredentials.ClientAuth;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.grpc.util.AdvancedTlsX509TrustManager;
import io.grpc.util.AdvancedTlsX509TrustManager.Verification;
import java.io.File;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.concurrent.ScheduledExecutorService;

final class MutualTls {
    // clientAuth is NONE by default: even with trusted roots, any client may call. And
    // keyManager(chain, key) reads its files once, so it misses a renewed certificate.
    static ServerCredentials forPayments(
            File chain, File key, File roots, ScheduledExecutorService timer)
            throws IOException, GeneralSecurityException {
        var identity = new AdvancedTlsX509KeyManager();
        // This can miss a renewal that changes only one file, and the old certificate
        // then expires. So if a renewal keeps the key, touch the key's file afterwards.
        // Replace each file by a rename: a half-written one can end the reloads.
        identity.updateIdentityCredentials(chain, key, 1, MINUTES, timer);
        // A resumed TLS session skips this check, so a caller can connect again after its
        // certificate has expired or its root is gone. Check the dates in each call too.
        var trust = AdvancedTlsX509TrustManager.newBuilder()
                .setVerification(Verification.CERTIFICATE_ONLY_VERIFICATION)
                .build();
        trust.updateTrustCredentials(roots, 1, MINUTES, timer);
        return TlsServerCredentials.newBuilder()
                .keyManager(identity)
                .trustManager(trust)
                .clientAuth(ClientAuth.REQUIRE) // each handler still checks who is calling
                .build();
    }
}
