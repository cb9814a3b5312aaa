package dev.assent.spring;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Reads the key material of an SSL bundle. Looks the bundle up each time, so that a reloaded bundle takes effect. */
record SslBundleKeys(SslBundles bundles, String name) {
    KeyStore.PrivateKeyEntry own() throws GeneralSecurityException {
        SslBundle bundle = bundles.getBundle(name);
        KeyStore store = bundle.getStores().getKeyStore();
        List<KeyStore.PrivateKeyEntry> keys = new ArrayList<>();
        String wanted = bundle.getKey().getAlias();
        String password = Objects.requireNonNullElse(
                bundle.getKey().getPassword(),
                Objects.requireNonNullElse(bundle.getStores().getKeyStorePassword(), ""));
        for (String alias : store == null ? List.<String>of() : Collections.list(store.aliases())) {
            if ((wanted == null || wanted.equalsIgnoreCase(alias))
                    && store.entryInstanceOf(alias, KeyStore.PrivateKeyEntry.class)) {
                keys.add((KeyStore.PrivateKeyEntry)
                        store.getEntry(alias, new KeyStore.PasswordProtection(password.toCharArray())));
            }
        }
        if (keys.size() != 1) {
            throw new KeyStoreException("SSL bundle '" + name + "' has " + keys.size()
                    + " matching private keys. Give it one key, or set its key.alias");
        }
        return keys.get(0);
    }

    List<X509Certificate> authorities() throws GeneralSecurityException {
        KeyStore store = bundles.getBundle(name).getStores().getTrustStore();
        if (store == null) {
            throw new KeyStoreException(
                    "SSL bundle '" + name + "' has no trust store. Add the cluster's authority to it");
        }
        List<X509Certificate> authorities = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.getCertificate(alias) instanceof X509Certificate authority) {
                authorities.add(authority);
            }
        }
        return authorities;
    }
}
