// @module-tag soak

import { AGENTS, testDurability } from './fixtures/durability-suite.ts';
import { galera, PROVIDER } from './fixtures/galera.ts';
import { rabbitmq } from './fixtures/rabbitmq.ts';
import { redis } from './fixtures/redis.ts';

testDurability('Redis with its unchanged agent', {
  database: redis,
  needs: ['/usr/bin/redis-server', `${AGENTS}/redis`],
});
testDurability('Galera with its unchanged agent', {
  database: galera,
  needs: [PROVIDER, `${AGENTS}/galera`],
});
testDurability('RabbitMQ with its unchanged agent', {
  database: rabbitmq,
  needs: ['/usr/sbin/rabbitmq-server', `${AGENTS}/rabbitmq-cluster`, '/usr/lib/python3/dist-packages/pika'],
});
