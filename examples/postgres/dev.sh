# Setup for `holdfast dev --example postgres`: the first node has a database, the others an empty directory.
needs=psql
address=10.77.2.100
pgdata=/srv/pg/data
active=pg-address
# Debian's psql is a slow wrapper script around this binary.
ask='set -- /usr/lib/postgresql/*/bin/psql; timeout 2 "$1" -qh 10.77.2.100 -U postgres -c "insert into asked values(1)"'

prepare() {
  install -d -o postgres /srv/pg
  [ "$1" = 1 ] || return 0
  cd /srv/pg
  programs=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
  su postgres -c "$programs/initdb -NA trust -D $pgdata" > /dev/null
  echo "listen_addresses = '*'" >> $pgdata/postgresql.conf
  echo 'host all,replication all 10.77.0.0/16 trust' >> $pgdata/pg_hba.conf
}

begin() { psql -qh 10.77.2.100 -U postgres -c 'create table if not exists asked (number integer)'; }
