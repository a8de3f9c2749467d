#!/usr/bin/env bash
# Netty 4.2.15: a client that ends its side and waits for the answer gets it or not by the kind of socket that the server uses.
#
# Docker's client half-closes a connection when its input is over, and `nc -N` does it too. `ALLOW_HALF_CLOSURE` is there for that, and one would
# guess that it holds for all of Netty's stream sockets, which otherwise can be swapped freely. NIO's unix sockets do not know the option, log a
# warning and close. The epoll ones know it, but a server that stops reading while it works, and then turns reading on again after the
# client's end, gets an error from `epoll_ctl` and loses the connection. So does one whose answer is larger than the socket's buffer:
# a socket that awaits no event is removed from epoll, and the next wish, to read or to write, modifies an entry that is no longer there.
#
# Seen, by a client that sends a question, half-closes and reads, while the server pauses for 100 ms:
#   NIO, TCP     answer
#   NIO, unix    nothing
#   epoll, TCP   nothing
#   epoll, unix  nothing
# and from a server that does not touch its reading, and answers with 50 MB after the same pause:
#   NIO, TCP     whole
#   epoll, TCP   cut
#   epoll, unix  cut
#
# Needs: Linux on x86-64, a JDK 17 or later and Maven.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>4.2.15.Final</version>
      <classifier>linux-x86_64</classifier>
    </dependency>
  </dependencies>
</project>
XML
mvn -q -B dependency:copy-dependencies -DoutputDirectory=lib >maven.log 2>&1 || { cat maven.log; exit 1; }

cat >Ask.java <<'JAVA'
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.*;
import io.netty.channel.epoll.*;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.*;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.*;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

class Ask {
    static final int LARGE_BYTES = 50_000_000;
    static volatile boolean large;

    public static void main(String[] none) throws Exception {
        var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        ask("NIO, TCP", NioIoHandler.newFactory(), NioServerSocketChannel.class, loopback);
        ask("NIO, unix", NioIoHandler.newFactory(), NioServerDomainSocketChannel.class, UnixDomainSocketAddress.of("nio"));
        ask("epoll, TCP", EpollIoHandler.newFactory(), EpollServerSocketChannel.class, loopback);
        ask("epoll, unix", EpollIoHandler.newFactory(), EpollServerDomainSocketChannel.class, new DomainSocketAddress("epoll"));
        large = true;
        ask("NIO, TCP", NioIoHandler.newFactory(), NioServerSocketChannel.class, loopback);
        ask("epoll, TCP", EpollIoHandler.newFactory(), EpollServerSocketChannel.class, loopback);
        ask("epoll, unix", EpollIoHandler.newFactory(), EpollServerDomainSocketChannel.class, new DomainSocketAddress("large"));
        Runtime.getRuntime().halt(0);
    }

    static void ask(String name, IoHandlerFactory io, Class<? extends ServerChannel> kind, SocketAddress address) throws Exception {
        var server = new ServerBootstrap()
                .group(new MultiThreadIoEventLoopGroup(1, io))
                .channel(kind)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new Answering())
                .bind(address)
                .sync()
                .channel();
        SocketAddress at = address instanceof DomainSocketAddress unix ? UnixDomainSocketAddress.of(unix.path()) : server.localAddress();
        var answer = ByteBuffer.allocate(LARGE_BYTES + 1);
        try (var client = SocketChannel.open(at)) {
            client.write(ByteBuffer.wrap("question".getBytes()));
            client.shutdownOutput();
            // The server fills the socket's buffer meanwhile.
            Thread.sleep(large ? 1000 : 0);
            while (client.read(answer) >= 0) {}
        } catch (IOException reset) {
            System.err.println(reset);
        }
        if (large) {
            System.out.printf("%-12s %s%n", name, answer.position() == LARGE_BYTES ? "whole" : "cut");
            return;
        }
        System.out.printf("%-12s %s%n", name, answer.position() == 0 ? "nothing" : new String(answer.array(), 0, answer.position()));
    }

    static class Answering extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object question) {
            ReferenceCountUtil.release(question);
            if (large) {
                context.executor().schedule(
                        () -> context.writeAndFlush(Unpooled.wrappedBuffer(new byte[LARGE_BYTES])).addListener(ChannelFutureListener.CLOSE),
                        100, TimeUnit.MILLISECONDS);
                return;
            }
            context.channel().config().setAutoRead(false);
            context.executor().schedule(() -> answer(context), 100, TimeUnit.MILLISECONDS);
        }

        private static void answer(ChannelHandlerContext context) {
            context.channel().config().setAutoRead(true);
            // As a server does that has more to do first.
            context.executor().schedule(
                    () -> context.writeAndFlush(Unpooled.copiedBuffer("answer", StandardCharsets.UTF_8))
                            .addListener(ChannelFutureListener.CLOSE),
                    10, TimeUnit.MILLISECONDS);
        }
    }
}
JAVA
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
"$java" -cp 'lib/*' Ask.java 2>messages | tee seen || { cat messages; exit 1; }
expected="NIO, TCP     answer
NIO, unix    nothing
epoll, TCP   nothing
epoll, unix  nothing
NIO, TCP     whole
epoll, TCP   cut
epoll, unix  cut"
[ "$(cat seen)" = "$expected" ] || { echo "this has changed; expected: $expected"; exit 1; }
