#!/bin/perl
# The only program of the self-test's image. It uses no module, because the image has nothing but the interpreter.
$| = 1;
$SIG{TERM} = sub { exit 0 };
$SIG{PIPE} = 'IGNORE';
my ($command, $argument, $text) = @ARGV;
my ($AF_INET, $SOCK_STREAM) = (2, 1);

sub port_80 { return pack('S n a4 x8', $AF_INET, 80, $_[0]) }

if ($command eq 'write') {
    open(my $file, '>', $argument) or die "$argument: $!\n";
    print $file $text;
    close($file) or die "$argument: $!\n";
} elsif ($command eq 'read') {
    open(my $file, '<', $argument) or die "$argument: $!\n";
    print <$file>;
} elsif ($command eq 'exit') {
    exit $argument;
} elsif ($command eq 'idle') {
    sleep;
} elsif ($command eq 'tick') {
    open(my $file, '>>', $argument) or die "$argument: $!\n";
    select(undef, undef, undef, 0.05) while syswrite($file, '.');
} elsif ($command eq 'allocate') {
    my @mebibytes;
    push @mebibytes, 'x' x (1 << 20) . $_ for 1 .. $argument;
} elsif ($command eq 'serve') {
    socket(my $listener, $AF_INET, $SOCK_STREAM, 0) or die "socket: $!\n";
    bind($listener, port_80("\0\0\0\0")) and listen($listener, 16) or die "listen: $!\n";
    $SIG{CHLD} = 'IGNORE';
    while (accept(my $client, $listener)) {
        next if fork;
        while (<$client>) { last if /^\r?$/ }
        syswrite($client, "HTTP/1.0 200 OK\r\nContent-Length: " . length($argument) . "\r\n\r\n$argument");
        exit 0;
    }
} elsif ($command eq 'resolve') {
    my $address = gethostbyname($argument) or die "the name $argument does not resolve\n";
    print join('.', unpack('C4', $address));
} elsif ($command eq 'fetch') {
    my $address = gethostbyname($argument) or die "the name $argument does not resolve\n";
    $SIG{ALRM} = sub { die "the name $argument resolves, but its address does not respond\n" };
    alarm 3;
    socket(my $server, $AF_INET, $SOCK_STREAM, 0) or die "socket: $!\n";
    connect($server, port_80($address)) or die "connect to $argument: $!\n";
    syswrite($server, "GET / HTTP/1.0\r\n\r\n");
    print <$server>;
} else {
    die "unknown command $command\n";
}
