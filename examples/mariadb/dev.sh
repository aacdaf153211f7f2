# Setup for `holdfast dev --example mariadb`: the cluster creates the initial database.
needs='mariadb mariadbd'
address=10.77.2.100
password=replicates
active=db-address
ask='timeout 2 mariadb -h 10.77.2.100 -u asker shop -e "insert into asked values ()"'

prepare() { rm -rf /var/lib/mysql; }

begin() {
  mariadb -e "create database if not exists shop; create table if not exists shop.asked (number serial);
    create user if not exists asker@'%'; grant insert on shop.* to asker@'%'"
}
