/*
 * Presets are IPVS sysctls that the agent sets unless somebody else has, so that clients do not
 * keep sending to a real server that is gone.
 *
 * A director gets its presets once, when it first has virtual servers. A configured value takes
 * precedence, and so does any value other than the kernel's default. If somebody resets a
 * parameter, it stays reset even across restarts of the agent: a file in the run folder records the
 * namespace that has got its presets. Core thread.
 */
#ifndef NORIA_IPVS_PRESET_H
#define NORIA_IPVS_PRESET_H

struct entry;
struct ipvs_engine;

/**
 * Apply the presets to a director that has virtual servers and a socket, unless it has had them.
 * Values that the kernel rejects are logged.
 */
void ipvs_preset(struct ipvs_engine *engine);

/**
 * After a commit, apply the presets of parameters that are not configured any more and are back at
 * the kernel's default. Does nothing if the director has never had virtual servers.
 * @param before, after The director's entry, or NULL.
 */
void ipvs_preset_resume(struct ipvs_engine *engine, const struct entry *before,
                        const struct entry *after);

#endif
