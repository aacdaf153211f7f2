/**
 * A client application of the replica set, with TLS and its own user. It runs as a program in a network namespace:
 * `CERTIFICATE create-user`, `CERTIFICATE write`, `CERTIFICATE read` or `CERTIFICATE command JSON`.
 */
import { randomUUID } from 'node:crypto';
import { lookup } from 'node:dns';
import type { LookupFunction } from 'node:net';
import { MongoClient } from 'mongodb';
import { pause } from '../namespaces/run-command.ts';
import { addressOf } from '../namespaces/switch.ts';

const [certificate = '', action, json = '{}'] = process.argv.slice(2);
const WRITERS = 4;
const tls = { tls: true, tlsCAFile: certificate, tlsCertificateKeyFile: certificate };
/** Clients reach the nodes on the public network. */
const publicAddress: LookupFunction = (host, options, callback) =>
  lookup(addressOf('public', Number(host.slice(1))), options, callback);

if (action === 'create-user') {
  // The first user is created on the primary through MongoDB's localhost exception.
  const local = new MongoClient('mongodb://localhost/?directConnection=true', { ...tls, family: 4 });
  await local.db('admin').command({ createUser: 'app', pwd: 'secret', roles: ['root'] });
  process.exit(0);
}

const client = new MongoClient('mongodb://app:secret@m1,m2,m3/?replicaSet=rs0&w=majority', {
  ...tls,
  lookup: publicAddress,
  connectTimeoutMS: 3000,
  heartbeatFrequencyMS: 1000,
  socketTimeoutMS: 10_000,
  serverSelectionTimeoutMS: 15_000,
});
const written = client.db('app').collection<{ _id: string }>('written');

if (action === 'write') await Promise.all(Array.from({ length: WRITERS }, write));
if (action === 'read') console.log((await written.distinct('_id')).join('\n'));
if (action === 'command') console.log(JSON.stringify(await client.db('admin').command(JSON.parse(json))));
await client.close();

/** Prints the id of each acknowledged write. */
async function write(): Promise<never> {
  for (;;) {
    const _id = randomUUID();
    await written.insertOne({ _id }).then(
      () => console.log(_id),
      () => undefined,
    );
    await pause(50);
  }
}
