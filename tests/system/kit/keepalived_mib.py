"""Virtual servers for the tests of KEEPALIVED-MIB."""

from health import check, health
from netconf import real, server, servers

MIB = ".1.3.6.1.4.1.9586.100.5"

CHECKS = ("<delay-loop>1</delay-loop><timeout>3</timeout><retry>0</retry>"
          "<delay-before-retry>1</delay-before-retry><warmup>0</warmup>")


def method(name):
    return f"<forwarding-method>{name}</forwarding-method>"


def scheduler(name):
    return f"<scheduler>{name}</scheduler>"


def member(name, content):
    return f"<member><name>{name}</name>{content}</member>"


def weight(number):
    return f"<weight>{number}</weight>"


NORIA = servers(
    server("web",
           "<persistence><timeout>60</timeout><prefix-length>24</prefix-length></persistence>"
           + health(CHECKS + "<quorum>2</quorum><hysteresis>1</hysteresis>"
                    "<on-failure>inhibit</on-failure><omega>true</omega>"
                    "<quorum-up>/usr/bin/true one 'two words'</quorum-up>"
                    "<quorum-down>/usr/bin/false</quorum-down>"
                    "<notify-up>/usr/bin/true</notify-up><notify-down>/usr/bin/false</notify-down>"
                    + check("tcp"))
           + "<sorry-server><address>127.0.0.1</address><port>8082</port></sorry-server>"
           + real("127.0.0.1", 8080, weight(3) + "<upper-threshold>100</upper-threshold>"
                  "<lower-threshold>50</lower-threshold><description>first</description>")
           + real("127.0.0.1", 8081), "192.0.2.1", 80)
    + server("dns", scheduler("sh") + "<scheduler-flags>fallback port</scheduler-flags>"
             "<protocol>udp</protocol><one-packet>true</one-packet>"
             + method("dr") + real("192.0.2.99", 53, weight(2)), "192.0.2.2", 53)
    + server("mark", scheduler("mh") + method("tun")
             + "<tunnel><type>gue</type><port>6080</port></tunnel>"
             + real("192.0.2.99", 0), mark=9)
    + server("six", scheduler("wrr") + "<persistence><prefix-length>64</prefix-length>"
             "</persistence>" + real("2001:db8::3", 80, weight(4)), "2001:db8::2", 80)
    + server("dead", scheduler("fo") + health(CHECKS + "<alpha>true</alpha>" + check("tcp"))
             + real("::1", 8081), "2001:db8::4", 80)
    + server("addresses", scheduler("rr")
             + member("one", "<address>192.0.2.10</address><port>80</port>")
             + member("range", "<address>192.0.2.11</address><last-address>192.0.2.15"
                      "</last-address><port>80</port>")
             + real("192.0.2.99", 80))
    + server("marks", scheduler("sed") + method("tun")
             + member("mark", "<firewall-mark>7</firewall-mark>") + real("192.0.2.99", 0)))
