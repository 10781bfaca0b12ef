/*
 * An MPI job that simulates heat conduction in a rod.
 *
 * One end is kept at 100 degrees and the other at 0. In the steady state the temperature falls
 * linearly, so the middle has 50. Each process computes one part of the rod, and exchanges its
 * boundary values with its neighbours.
 */
#include <mpi.h>
#include <stdio.h>

#define PART 5

int main(int argc, char **argv)
{
    double now[PART + 2] = {0}, next[PART + 2] = {0};
    int rank, count;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &count);
    int left = rank ? rank - 1 : MPI_PROC_NULL, right = rank + 1 < count ? rank + 1 : MPI_PROC_NULL;
    now[0] = rank ? 0 : 100;
    /* Diffusion takes a time proportional to the square of the length. */
    int steps = 2 * count * PART * count * PART;
    for (int step = 0; step < steps; step++) {
        MPI_Sendrecv(&now[1], 1, MPI_DOUBLE, left, 0, &now[PART + 1], 1, MPI_DOUBLE, right, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Sendrecv(&now[PART], 1, MPI_DOUBLE, right, 1, &now[0], 1, MPI_DOUBLE, left, 1,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        for (int i = 1; i <= PART; i++)
            next[i] = now[i] + 0.4 * (now[i - 1] - 2 * now[i] + now[i + 1]);
        for (int i = 1; i <= PART; i++)
            now[i] = next[i];
    }
    double sum = 0, mean;
    for (int i = 1; i <= PART; i++)
        sum += now[i] / PART / count;
    MPI_Reduce(&sum, &mean, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    if (!rank)
        printf("%d processes, mean temperature %.1f\n", count, mean);
    MPI_Finalize();
    return 0;
}
