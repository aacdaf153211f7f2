# Setup for `holdfast dev --example redis`.
needs='redis-server /usr/lib/ocf/resource.d/heartbeat/redis'
address=10.77.2.100
config=/srv/cache.conf
active=cache-address
ask='REDISCLI_AUTH=caches timeout 2 redis-cli -h 10.77.2.100 incr asked | grep -q "^[0-9]"'

prepare() {
  install -d -o redis /srv/cache
  printf '%s\n' 'bind * -::*' 'requirepass caches' 'masterauth caches' 'dir /srv/cache' 'appendonly yes' \
    'user default on >caches ~* &* +@all -client|pause' > $config
}
