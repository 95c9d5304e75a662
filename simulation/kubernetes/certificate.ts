import { createHash, generateKeyPairSync, type KeyObject, randomBytes, sign, X509Certificate } from 'node:crypto'
import { isIPv4 } from 'node:net'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import * as x509 from '@peculiar/asn1-x509'

export interface Certificate {
  /** Certificate in PEM format. */
  readonly cert: string
  readonly key: string
}

const DAY_MS = 86_400_000
const VALID_DAYS = 365
const ECDSA_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' })
const COMMON_NAME = '2.5.4.3'
const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags

/** A certificate authority (CA) for this process only. Its private key is never written to disk. */
export class CertificateAuthority {
  /** The CA certificate in PEM format. Clients must trust it. */
  readonly cert: string
  readonly #name: x509.Name
  readonly #keys = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })

  constructor(commonName: string) {
    this.#name = nameOf(commonName)
    this.cert = this.#signed(this.#name, this.#keys.publicKey, [
      extension(x509.id_ce_basicConstraints, true, new x509.BasicConstraints({ cA: true })),
      extension(x509.id_ce_keyUsage, true, new x509.KeyUsage(keyCertSign | cRLSign)),
    ])
  }

  /** Issues a server certificate for these host names and IPv4 addresses, or a client's for the user `commonName`. */
  issue(commonName: string, hosts: readonly string[], use: 'serverAuth' | 'clientAuth' = 'serverAuth'): Certificate {
    const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'prime256v1' })
    const names = hosts.map((host) => new x509.GeneralName(isIPv4(host) ? { iPAddress: host } : { dNSName: host }))
    const keyIdentifier = keyId(this.#keys.publicKey)
    const cert = this.#signed(nameOf(commonName), publicKey, [
      extension(x509.id_ce_basicConstraints, true, new x509.BasicConstraints()),
      extension(x509.id_ce_keyUsage, true, new x509.KeyUsage(digitalSignature)),
      extension(
        x509.id_ce_extKeyUsage,
        false,
        new x509.ExtendedKeyUsage([use === 'serverAuth' ? x509.id_kp_serverAuth : x509.id_kp_clientAuth]),
      ),
      extension(x509.id_ce_subjectAltName, false, new x509.SubjectAlternativeName(names)),
      extension(x509.id_ce_authorityKeyIdentifier, false, new x509.AuthorityKeyIdentifier({ keyIdentifier })),
    ])
    return { cert, key: privateKey.export({ type: 'pkcs8', format: 'pem' }) as string }
  }

  #signed(subject: x509.Name, key: KeyObject, extensions: readonly x509.Extension[]): string {
    const inDays = (days: number): Date => new Date(Date.now() + days * DAY_MS)
    const tbsCertificate = new x509.TBSCertificate({
      version: x509.Version.v3,
      serialNumber: Uint8Array.of(1, ...randomBytes(15)).buffer,
      signature: ECDSA_SHA256,
      issuer: this.#name,
      // Make the certificate valid from yesterday, because the clock of a client may be behind.
      validity: new x509.Validity({ notBefore: inDays(-1), notAfter: inDays(VALID_DAYS) }),
      subject,
      subjectPublicKeyInfo: AsnConvert.parse(key.export({ type: 'spki', format: 'der' }), x509.SubjectPublicKeyInfo),
      extensions: new x509.Extensions([extension(x509.id_ce_subjectKeyIdentifier, false, keyId(key)), ...extensions]),
    })
    const signatureValue = Uint8Array.from(sign('sha256', der(tbsCertificate), this.#keys.privateKey)).buffer
    const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm: ECDSA_SHA256, signatureValue })
    return new X509Certificate(der(certificate)).toString()
  }
}

function nameOf(utf8String: string): x509.Name {
  const name = new x509.AttributeTypeAndValue({ type: COMMON_NAME, value: new x509.AttributeValue({ utf8String }) })
  return new x509.Name([new x509.RelativeDistinguishedName([name])])
}

function extension(extnID: string, critical: boolean, value: object): x509.Extension {
  return new x509.Extension({ extnID, critical, extnValue: new OctetString(der(value)) })
}

function keyId(publicKey: KeyObject): x509.KeyIdentifier {
  const bytes = publicKey.export({ type: 'spki', format: 'der' })
  return new x509.KeyIdentifier(Uint8Array.from(createHash('sha1').update(bytes).digest()))
}

function der(value: object): Uint8Array {
  return new Uint8Array(AsnConvert.serialize(value))
}
