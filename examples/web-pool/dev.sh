# Setup for `holdfast dev --example web-pool`.
needs=nft
address=10.77.2.100
unit=hello@80
active=pool-address
ask='curl -sf -m 1 http://10.77.2.100/'
