/*
 * What noria-hook and the agent agree on.
 */
#ifndef NORIA_PRIVILEGE_HOOK_H
#define NORIA_PRIVILEGE_HOOK_H

/**
 * The argument HOOK of a tracked script is this prefix and the script's name. While the script
 * cannot run as configured, a symbolic link of that name in keepalived's folder holds the reason.
 */
#define HOOK_SCRIPT "command:script:"

/** The size of a buffer for a reason. */
#define HOOK_REASON_SIZE 128

#endif
