import { AGENTS, testDurability } from './databases/durability-suite.ts';
import { galera, PROVIDER } from './databases/galera.ts';
import { rabbitmq } from './databases/rabbitmq.ts';
import { redis } from './databases/redis.ts';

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
  // No event is tested by default, because RabbitMQ's first start alone takes minutes.
  events: [],
});
