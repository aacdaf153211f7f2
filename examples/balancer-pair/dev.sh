# Setup for `holdfast dev --example balancer-pair`: two web servers in the client network.
needs=nft
address=10.77.2.100
servers='10.77.2.254:8001 10.77.2.254:8002*2'
sticky=0s
active=front-address
ask='curl -sf -m 1 http://10.77.2.100/'

around() {
  "$@" 8001 server1 > /dev/null 2>&1 &
  "$@" 8002 server2 > /dev/null 2>&1 &
}
