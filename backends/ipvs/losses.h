/*
 * Finds the connections that a move of this node's virtual addresses would not keep. It looks
 * whenever readiness asks for fresh observations, as before each planned move, and gives its
 * warnings to move_set_losses(). It also answers STANDING_CONTESTED. Only the director "main" is
 * concerned, apart from the warnings of director/neighbours.h.
 *
 * A helper thread reads the kernel. Everything else runs on the core thread.
 */
#ifndef NORIA_IPVS_LOSSES_H
#define NORIA_IPVS_LOSSES_H

struct ipvs_directors;

/** Answer the questions of readiness from now on. End the result with ipvs_losses_end(). */
struct ipvs_losses *ipvs_losses_begin(struct ipvs_directors *directors);

/** Wait for the helper thread, and free `losses`. */
void ipvs_losses_end(struct ipvs_losses *losses);

#endif
