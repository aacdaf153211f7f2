import { galera, PROVIDER } from './databases/galera.ts';
import { AGENTS, keepsPromises } from './databases/keeps-promises.ts';
import { rabbitmq } from './databases/rabbitmq.ts';
import { redis } from './databases/redis.ts';

keepsPromises('Redis with its unchanged agent', {
  database: redis,
  needs: ['/usr/bin/redis-server', `${AGENTS}/redis`],
});
keepsPromises('Galera with its unchanged agent', { database: galera, needs: [PROVIDER, `${AGENTS}/galera`] });
keepsPromises('RabbitMQ with its unchanged agent', {
  database: rabbitmq,
  needs: ['/usr/sbin/rabbitmq-server', `${AGENTS}/rabbitmq-cluster`, '/usr/lib/python3/dist-packages/pika'],
  // No event is tested by default, because RabbitMQ's first start alone takes minutes.
  events: [],
});
