"""An SNMP manager made with pysnmp."""

from pysnmp import hlapi
from pysnmp.smi.rfc1902 import ObjectIdentity, ObjectType


class Manager:
    """An engine of pysnmp, and who it is."""

    def __init__(self, port, identity):
        self.engine = hlapi.SnmpEngine()
        self.identity = identity
        self.target = hlapi.UdpTransportTarget(("127.0.0.1", port), timeout=5, retries=1)

    def ask(self, command, *arguments, **options):
        for error, status, index, variables in command(
                self.engine, self.identity, self.target, hlapi.ContextData(), *arguments,
                lookupMib=False, **options):
            assert not error, error
            yield int(status), int(index), variables

    def walk(self, name):
        """{OID: value} below one, by requests for many."""
        return {str(oid): value for _, _, variables in self.ask(
            hlapi.bulkCmd, 0, 25, ObjectType(ObjectIdentity(name.lstrip("."))),
            lexicographicMode=False) for oid, value in variables}

    def set(self, *variables):
        """(error-status, error-index)"""
        return next(self.ask(hlapi.setCmd, *(ObjectType(ObjectIdentity(name.lstrip(".")), value)
                                             for name, value in variables)))[:2]
