package io.holdfast.cli.security;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Certificate;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;

/**
 * A private certificate authority that issues the certificates of nodes. Bouncy Castle only encodes them, and the JDK
 * generates the keys and signs, so that the program needs a small part of that library.
 */
record CertificateAuthority(Certificate certificate, PrivateKey key) {

    private static final Duration AUTHORITY_LIFETIME = Duration.ofDays(3650);
    private static final Duration NODE_LIFETIME = Duration.ofDays(825);
    private static final int SERIAL_BITS = 126;

    static CertificateAuthority create() throws GeneralSecurityException, IOException {
        var keys = generateKeys();
        var name = commonName("Holdfast authority");
        var extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        var content = content(name, keys.getPublic(), AUTHORITY_LIFETIME, extensions);
        return new CertificateAuthority(sign(content, name, keys.getPrivate()), keys.getPrivate());
    }

    /**
     * @param pem the private key, unencrypted, in the format of PKCS #8 or in that of its algorithm
     * @throws GeneralSecurityException if it is not the key of the certificate
     */
    static CertificateAuthority of(java.security.cert.Certificate certificate, PemObject pem)
            throws GeneralSecurityException, IOException {
        var parsed = Certificate.getInstance(certificate.getEncoded());
        var algorithm = parsed.getSubjectPublicKeyInfo().getAlgorithm();
        var encoded = pem.getType().equals("PRIVATE KEY")
                ? pem.getContent()
                : new PrivateKeyInfo(algorithm, ASN1Primitive.fromByteArray(pem.getContent())).getEncoded();
        var publicKey = certificate.getPublicKey();
        var key = KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
        var verifier =
                Signature.getInstance(signatureAlgorithm(key).getAlgorithm().getId());
        verifier.initVerify(publicKey);
        verifier.update(certificate.getEncoded());
        if (!verifier.verify(signature(certificate.getEncoded(), key))) {
            throw new SignatureException("the key belongs to another certificate");
        }
        return new CertificateAuthority(parsed, key);
    }

    static KeyPair generateKeys() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    /** Issues a certificate with which a node can act as a server and as a client. */
    Certificate issue(String node, List<GeneralName> hosts, PublicKey publicKey)
            throws GeneralSecurityException, IOException {
        var purposes = new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        var extensions = new ExtensionsGenerator();
        extensions.addExtension(
                Extension.subjectAlternativeName, false, new GeneralNames(hosts.toArray(GeneralName[]::new)));
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        extensions.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        var keyId = SubjectKeyIdentifier.fromExtensions(
                certificate.getTBSCertificate().getExtensions());
        if (keyId != null) {
            extensions.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyId.getKeyIdentifier()));
        }
        return sign(content(commonName(node), publicKey, NODE_LIFETIME, extensions), certificate.getSubject(), key);
    }

    private static X500Name commonName(String name) {
        return new X500NameBuilder().addRDN(BCStyle.CN, name).build();
    }

    private static V3TBSCertificateGenerator content(
            X500Name subject, PublicKey key, Duration lifetime, ExtensionsGenerator extensions)
            throws GeneralSecurityException, IOException {
        var publicKey = SubjectPublicKeyInfo.getInstance(key.getEncoded());
        // RFC 5280 derives the identifier with SHA-1; it protects nothing.
        var keyId = MessageDigest.getInstance("SHA-1")
                .digest(publicKey.getPublicKeyData().getBytes());
        extensions.addExtension(Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(keyId));
        var now = Instant.now();
        var content = new V3TBSCertificateGenerator();
        content.setSerialNumber(new ASN1Integer(new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS)));
        content.setSubject(subject);
        content.setSubjectPublicKeyInfo(publicKey);
        content.setStartDate(new Time(Date.from(now)));
        content.setEndDate(new Time(Date.from(now.plus(lifetime))));
        content.setExtensions(extensions.generate());
        return content;
    }

    private static Certificate sign(V3TBSCertificateGenerator content, X500Name issuer, PrivateKey key)
            throws GeneralSecurityException, IOException {
        var algorithm = signatureAlgorithm(key);
        content.setIssuer(issuer);
        content.setSignature(algorithm);
        var unsigned = content.generateTBSCertificate();
        var signature = signature(unsigned.getEncoded(ASN1Encoding.DER), key);
        return new Certificate(unsigned, algorithm, new DERBitString(signature));
    }

    private static byte[] signature(byte[] content, PrivateKey key) throws GeneralSecurityException {
        var signer =
                Signature.getInstance(signatureAlgorithm(key).getAlgorithm().getId());
        signer.initSign(key);
        signer.update(content);
        return signer.sign();
    }

    private static AlgorithmIdentifier signatureAlgorithm(PrivateKey key) {
        return switch (key.getAlgorithm()) {
            case "EC" -> new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
            case "RSA" -> new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption, DERNull.INSTANCE);
            // Ed25519 and others have one identifier for keys and signatures.
            default -> PrivateKeyInfo.getInstance(key.getEncoded()).getPrivateKeyAlgorithm();
        };
    }
}
