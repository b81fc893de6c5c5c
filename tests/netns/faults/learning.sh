# Guests that confuse an overlay which learns by gossip.
# shellcheck shell=bash disable=SC2016 # the commands of a row are expanded when they run
faults_lab
must 1 overlay set red --learning gossip

readdress() { ip -n r3 -batch - <<<$'address flush dev eth0\n'"address add $1/24 dev eth0"; }

# r3 takes the address of r2. Probes move it back and forth, and it is frozen at r2.
fault duplicate_guest_address "packets=r3 10.1.0.1" why=r2 metric=^kar_learning_duplicates alert=KarDuplicateGuestAddress \
    setup="reaches r2 10.1.0.1" inject="readdress 10.1.0.2" cause="duplicate IP address 10.1.0.2 on n2 and n3" \
    offer="karctl overlay unfreeze red" action=unfreeze-addresses fix="readdress 10.1.0.3 && take_action unfreeze-addresses"
