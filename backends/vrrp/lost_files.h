/*
 * Makes keepalived track a file again that it has lost. Core thread.
 *
 * keepalived resolves a tracked file's path, and watches its folder, only when it reads its
 * configuration. So it loses the file if the folder comes later or is made anew, as a service's
 * folder in /run is, or if a symbolic link in the path gets another target.
 */
#ifndef NORIA_VRRP_LOST_FILES_H
#define NORIA_VRRP_LOST_FILES_H

struct vrrp;

/**
 * Compare the tracked files with the record that has just come. If two records in a row are wrong
 * in the same way, reload keepalived once.
 */
void vrrp_lost_files_recover(struct vrrp *vrrp);

#endif
