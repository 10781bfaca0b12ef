# Opened while the agent runs (base/library.h), so only its headers are needed here.
pkg_check_modules(NFTNL REQUIRED libnftnl)
